package synod.access.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import synod.logging.Log;
import synod.logging.StoryEvent;
import synod.model.internal.Command;
import synod.model.internal.Principal;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.store.log.Descriptions;

/**
 * The access log of all APIs: one line when a request arrives, and one when it is answered. Callers
 * ask {@link #isOn} before they describe a request with {@link Descriptions}. They leave the
 * requests of unauthenticated clients to the audit log, which has a rate limit. Thread-safe.
 */
public final class RequestLog {
  private static final Log LOG = Log.of(Log.VERBOSE + ".requests");

  private RequestLog() {}

  public static boolean isOn() {
    return LOG.isDebugEnabled();
  }

  /** Whether the log is on, and the operation is not one that the Java client sends by itself. */
  public static boolean shouldLog(Operation operation) {
    return isOn()
        && (operation instanceof Operation.Write write
            ? !Descriptions.isInternal(write.command())
                || write.command() instanceof Command.Compact
            : !(((Operation.Read) operation).query() instanceof Query.Revisions));
  }

  /** Describes a client by its address and port, its API and its user, if it has one. */
  public static String client(String address, String api, Principal principal) {
    String user = principal.user();
    return address
        + " ("
        + api
        + (user.isEmpty() ? "" : ", user " + Descriptions.key(user.getBytes(UTF_8)))
        + ")";
  }

  public static void received(String node, String request, String client) {
    LOG.debug("{} receives {} from {}", node, request, client);
  }

  /**
   * Reports a request that cannot be understood. Anyone can send one, so the line has the level
   * INFO, at which the rate is limited, and it quotes nothing of the request.
   */
  public static void malformed(String sender, String answer) {
    if (isOn()) {
      LOG.info("a malformed request from {} is answered with {}", sender, answer);
    }
  }

  public static void answered(String node, String request, String answer, long nanos) {
    LOG.debug(StoryEvent.ANSWERED.format(), node, request, answer, Math.round(nanos / 1e5) / 10.0);
  }
}
