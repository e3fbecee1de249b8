package synod.node.request;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.internal.KvLimits;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.node.state.AdmissionLimits;

/**
 * Bounds the results that clients' sessions store for retries. While the results exceed {@link
 * AdmissionLimits#resultLimit}, a write is admitted only if it acknowledges most of its session's
 * earlier results. The state machine discards these results before it stores the new one, so a
 * session can then grow to at most one large result and {@link #WINDOW} small ones, in addition to
 * the acknowledged results that share a record with them. Thread-safe.
 *
 * <p>Invariant: a write that acknowledges all earlier writes of its session is never refused. Every
 * client therefore makes progress, whatever other sessions store.
 */
final class ResultLimit {
  /** Replaces {@link KvLimits#SESSION_WINDOW} for commands that have a small result. */
  private static final int WINDOW = 64;

  /** The number of steps or leases up to which a command's result has less than 64 bytes. */
  private static final int SMALL = 8;

  private ResultLimit() {}

  /**
   * Returns the outcome that rejects an operation, or empty if the operation is admitted.
   *
   * @param stamp null for the gateway's own session, which acknowledges its results by itself
   */
  static Optional<Outcome.Refused> refusal(
      RequestInputs inputs, Operation operation, Request.@Nullable Stamp stamp) {
    long limit = inputs.limits().get().resultLimit();
    if (stamp == null
        || inputs.replica().get().resultBytes() <= limit
        || !(operation instanceof Operation.Write write)
        // The gateway refuses such a stamp as invalid.
        || !KvLimits.inWindow(stamp.sequence(), stamp.acknowledged())) {
      return Optional.empty();
    }
    long needed = stamp.sequence() - window(write.command().unwrap());
    if (stamp.acknowledged() >= needed) {
      return Optional.empty();
    }
    return Optional.of(
        new Outcome.Refused(
            Reason.OVERLOADED,
            "the results that sessions store for retries exceed the "
                + (limit >> 20)
                + " MiB that are allowed for them: acknowledge this session's writes up to "
                + needed
                + " and retry, or find the sessions that keep many results with \"synod sessions\","
                + " and close them with \"synod sessions --close SESSION\""));
  }

  private static int window(Command command) {
    if (command instanceof Command.CloseSession) {
      return KvLimits.SESSION_WINDOW;
    }
    return command.parts() > SMALL ? 1 : WINDOW;
  }
}
