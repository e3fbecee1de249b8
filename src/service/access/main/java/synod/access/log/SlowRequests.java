package synod.access.log;

import java.time.Duration;
import java.util.function.Supplier;
import synod.logging.Log;
import synod.model.internal.Principal;

/**
 * Logs the requests that took long, with their user, kind and keys, but never with a value or a
 * password. Thread-safe.
 */
public final class SlowRequests {
  /** The default of etcd's {@code --warning-unary-request-duration}. */
  static final Duration THRESHOLD = Duration.ofMillis(300);

  private static final Log LOG = Log.of(Log.SLOW);

  private SlowRequests() {}

  /**
   * Logs a request that has ended, if it was slow.
   *
   * @param client the client's IP address
   * @param request describes the request in one short line; called only if the line is written
   */
  public static void record(
      long nanos, Supplier<Principal> user, String client, Supplier<String> request) {
    if (nanos >= THRESHOLD.toNanos()) {
      LOG.info(
          "a request of {} from {} took {} ms: {}",
          AuditLog.lazily(() -> name(user.get())),
          client,
          nanos / 1_000_000,
          AuditLog.lazily(request));
    }
  }

  private static String name(Principal user) {
    if (user.equals(Principal.NODE)) {
      return "a token of the configuration";
    }
    return user.equals(Principal.NOBODY)
        ? "an anonymous client"
        : "user " + AuditLog.quoted(user.user());
  }
}
