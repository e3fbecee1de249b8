package synod.model.request;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.model.internal.SessionId;

/**
 * One request to a gateway.
 *
 * @param id an id chosen by the sender, which is returned with the reply
 * @param session the client's own session, for writes that the client may retry at another node;
 *     null to use the gateway's session
 * @param timeoutMillis the time within which the gateway replies, measured from the request's
 *     arrival
 */
public record Request(long id, Operation operation, @Nullable Stamp session, long timeoutMillis) {
  public Request {
    Objects.requireNonNull(operation, "operation");
  }

  /** Returns a copy of this request with a different timeout. */
  public Request within(long millis) {
    return new Request(id, operation, session, millis);
  }

  /**
   * A write's position in its client's session.
   *
   * @param sequence starts at 1; a retry of a command uses the same number
   * @param acknowledged the client has received the results of all commands up to this number;
   *     between {@code sequence - KvLimits.SESSION_WINDOW} and {@code sequence - 1}
   */
  public record Stamp(SessionId session, long sequence, long acknowledged) {
    public Stamp {
      Objects.requireNonNull(session, "session");
    }
  }
}
