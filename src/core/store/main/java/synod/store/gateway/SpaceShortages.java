package synod.store.gateway;

import java.util.Optional;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.paxos.PaxosSettings;

/**
 * Decides which requests a {@link Gateway} refuses because disks are below their reserve. Such a
 * request would only time out, and its client could not tell whether it was applied.
 *
 * <p>The leader and the learner repeat their reports, so a shortage ends when its reports stop.
 */
final class SpaceShortages {
  private static final Outcome.Refused NO_QUORUM =
      new Outcome.Refused(
          Reason.QUOTA_EXCEEDED,
          "no quorum of the acceptors has synod.limits.low-space-bytes of free disk space, so all"
              + " writes are refused: free or add disk space, or start the members that are down");

  private static final Outcome.Refused PAUSED =
      new Outcome.Refused(
          Reason.UNAVAILABLE,
          "this node's replica has paused, because its disk has less than"
              + " synod.limits.low-space-bytes free: use another node, and free or add disk space");

  /** How long a renewal waits for space, after which its client can report the outage. */
  private static final long RENEWAL_WAIT_MILLIS = 2_000;

  private final long reportLifetime;
  private long quorumLacksUntil = Long.MIN_VALUE;
  private long pausedUntil = Long.MIN_VALUE;

  SpaceShortages(PaxosSettings settings) {
    reportLifetime = settings.electionTimeoutMin().toNanos();
  }

  void quorumReported(boolean hasSpace, long now) {
    quorumLacksUntil = hasSpace ? Long.MIN_VALUE : now + reportLifetime;
  }

  void learnerPaused(long now) {
    pausedUntil = now + reportLifetime;
  }

  Optional<Outcome> refusal(Operation operation, long now) {
    if (now < quorumLacksUntil && operation instanceof Operation.Write write && !renews(write)) {
      return Optional.of(NO_QUORUM);
    }
    return now < pausedUntil && !(operation instanceof Operation.StaleRead)
        ? Optional.of(PAUSED)
        : Optional.empty();
  }

  /** Returns the timeout of a request that is not refused. */
  long timeoutMillis(Request request, long now) {
    return now < quorumLacksUntil && request.operation() instanceof Operation.Write
        ? Math.min(request.timeoutMillis(), RENEWAL_WAIT_MILLIS)
        : request.timeoutMillis();
  }

  /**
   * A renewal waits for space. Nothing expires meanwhile, but the time counts again as soon as
   * there is space, so a renewal should be pending at that moment.
   */
  private static boolean renews(Operation.Write write) {
    Command command = write.command().unwrap();
    return command instanceof Command.RenewLeases || command instanceof Command.KeepAlive;
  }
}
