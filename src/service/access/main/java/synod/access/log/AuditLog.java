package synod.access.log;

import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.logging.Log;

/**
 * Logs and counts failed logins, refused requests and changes to users and roles. Client-supplied
 * text is escaped and truncated, and clients cannot flood the log. Thread-safe.
 */
public final class AuditLog {
  /** Maximum number of failed logins, and of refusals, that are logged in ten seconds. */
  public static final int MAX_LINES = 10;

  /** The limit for changes is high, so that a script that creates many users is fully recorded. */
  private static final int MAX_CHANGE_LINES = 1_000;

  private static final int MAX_CHARACTERS = 256;

  private final Log warnings;
  private final Log changeLog;
  private final AtomicLong failedLogins = new AtomicLong();
  private final AtomicLong refusals = new AtomicLong();
  private final AtomicLong changes = new AtomicLong();

  /** The numbers of events since the node started, including the events that were not logged. */
  public record Counts(long failedLogins, long refusals, long changes) {}

  /**
   * @param timer runs a task after a delay
   */
  public AuditLog(BiConsumer<Duration, Runnable> timer) {
    warnings = Log.limited(Log.AUDIT, MAX_LINES, timer);
    changeLog = Log.limited(Log.AUDIT, MAX_CHANGE_LINES, timer);
  }

  public Counts counts() {
    return new Counts(failedLogins.get(), refusals.get(), changes.get());
  }

  public void loginFailed(String user, String address, String reason) {
    failedLogins.incrementAndGet();
    warnings.warn("login of {} from {} failed: {}", user, address, reason);
  }

  /**
   * Records a request that was refused for lack of credentials or permissions.
   *
   * @param caller is logged as its string; null if the request was refused before its credentials
   *     were read
   * @param request the method and path, or the name of the RPC
   */
  public void refused(@Nullable Object caller, String address, String request, String reason) {
    refusals.incrementAndGet();
    warnings.warn(
        "refused {} for {} from {}: {}",
        lazily(() -> quoted(request)),
        caller == null ? "a client" : caller,
        address,
        lazily(() -> quoted(reason)));
  }

  /**
   * Records a change of users or roles.
   *
   * @param user the name of the user who made the change; empty if no user did
   * @param change a description in which all names are {@link #quoted}
   */
  public void changed(String user, String address, String change) {
    changes.incrementAndGet();
    changeLog.info(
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

  /** Returns a log argument whose text is built only if its line is written. */
  static Object lazily(Supplier<String> text) {
    return new Object() {
      @Override
      public String toString() {
        return text.get();
      }
    };
  }
}
