package synod.paxos.proposer;

import java.util.function.LongUnaryOperator;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;

/**
 * Computes a proposer's timeouts, in nanoseconds. Timeouts affect only liveness, never safety
 * ("Paxos Made Simple" §2.4).
 */
final class ProposerTimeouts {
  final TimeoutBackoff backoff = new TimeoutBackoff();

  private final PaxosSettings settings;
  private final LongUnaryOperator random;

  ProposerTimeouts(PaxosSettings settings, LongUnaryOperator random) {
    this.settings = settings;
    this.random = random;
  }

  /** Draws a random timeout, so that two proposers rarely campaign at the same time. */
  long electionTimeout() {
    long min = settings.electionTimeoutMin().toNanos();
    long drawn = min + random.applyAsLong(settings.electionTimeoutMax().toNanos() - min);
    return drawn * backoff.factor();
  }

  /** How long a leader continues without hearing from a quorum. */
  long quorumTimeout() {
    return settings.electionTimeoutMin().toNanos() * backoff.factor();
  }

  /** The time until an unanswered prepare is sent again. */
  long prepareInterval() {
    return settings.retransmitInterval().toNanos() * backoff.factor();
  }

  /**
   * Extends the timeouts according to the sizes of the values in a promise, and returns whether
   * they increased.
   */
  boolean growFor(Message.Promise promise) {
    int before = backoff.factor();
    promise.entries().forEach(entry -> backoff.proposed(entry.slot(), entry.value()));
    return backoff.factor() > before;
  }

  /**
   * Extends a deadline to compensate for a process pause, which is detected as a late tick.
   *
   * <p>A paused proposer receives nothing: messages wait in its queue, and if the whole machine is
   * paused, none are sent. The pause must therefore not count against other nodes. The deadline
   * moves by the length of the pause, but to at most one heartbeat interval from now, which is
   * enough to hear from a live leader or acceptor.
   *
   * <p>The time before the tick was due still counts towards the timeout, so a proposer that is
   * paused repeatedly eventually times out.
   */
  long afterPause(long deadline, long pause, long now) {
    long latest = now + settings.heartbeatInterval().toNanos();
    return Math.max(deadline, Math.min(deadline + pause, latest));
  }
}
