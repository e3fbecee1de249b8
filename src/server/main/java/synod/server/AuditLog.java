package synod.server;

import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import synod.log.Log;

/**
 * Logs and counts failed logins, refused requests and changes to users and roles. Client-supplied
 * text is escaped and truncated, and clients cannot flood the log. Thread-safe.
 */
public final class AuditLog {
  /**
   * Maximum number of log lines per interval. Failed logins and refusals are limited separately.
   */
  static final int MAX_LINES = 10;

  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final int MAX_CHARACTERS = 256;
  private static final Log LOG = Log.of("synod.audit");

  private final BiConsumer<Duration, Runnable> timer;
  private final Category failedLogins = new Category("failed logins");
  private final Category refusals = new Category("refused requests");
  private final AtomicLong changes = new AtomicLong();

  /** The numbers of events since the node started, including the events that were not logged. */
  public record Counts(long failedLogins, long refusals, long changes) {}

  /**
   * @param timer runs a task after a delay
   */
  public AuditLog(BiConsumer<Duration, Runnable> timer) {
    this.timer = timer;
  }

  public Counts counts() {
    return new Counts(failedLogins.counter.get(), refusals.counter.get(), changes.get());
  }

  void loginFailed(String user, String address, String reason) {
    failedLogins.add(() -> "login of " + user + " from " + address + " failed: " + reason);
  }

  /**
   * Records a request that was refused for lack of credentials or permissions.
   *
   * @param caller null if the request was refused before its credentials were read
   * @param request the method and path, or the name of the RPC
   */
  public void refused(Caller caller, String address, String request, String reason) {
    refusals.add(
        () ->
            String.format(
                Locale.ROOT,
                "refused %s for %s from %s: %s",
                quoted(request),
                caller == null ? "a client" : caller,
                address,
                quoted(reason)));
  }

  /**
   * Records a change of users or roles. These lines are never suppressed.
   *
   * @param user the name of the user who made the change; empty if no user did
   * @param change a description in which all names are {@link #quoted}
   */
  public void changed(String user, String address, String change) {
    changes.incrementAndGet();
    LOG.info(
        "{} from {} {}", user.isEmpty() ? "a client" : "user " + quoted(user), address, change);
  }

  /** Quotes text for the log as one line of printable ASCII, followed by "..." if truncated. */
  public static String quoted(String text) {
    StringBuilder safe = new StringBuilder("\"");
    for (char c : text.substring(0, Math.min(text.length(), MAX_CHARACTERS)).toCharArray()) {
      boolean isPlain = c >= ' ' && c <= '~' && c != '"' && c != '\\';
      safe.append(isPlain ? String.valueOf(c) : String.format(Locale.ROOT, "\\u%04x", (int) c));
    }
    return safe.append(text.length() > MAX_CHARACTERS ? "\"..." : "\"").toString();
  }

  /**
   * Events that any client can cause. All are counted; only the first few per interval are logged.
   */
  private final class Category {
    private final AtomicLong counter = new AtomicLong();
    private final String description;
    private long inInterval;

    Category(String description) {
      this.description = description;
    }

    synchronized void add(Supplier<String> line) {
      counter.incrementAndGet();
      if (++inInterval == 1) {
        timer.accept(INTERVAL, this::endInterval);
      }
      if (inInterval <= MAX_LINES) {
        LOG.warn("{}", line.get());
      }
    }

    private synchronized void endInterval() {
      if (inInterval > MAX_LINES) {
        LOG.warn("{} more {} were not logged", inInterval - MAX_LINES, description);
      }
      inInterval = 0;
    }
  }
}
