package synod.paxos.proposer;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.ProtocolEvent;

/**
 * The phase in which a proposer follows the leader and proposes nothing itself ("Paxos Made Simple"
 * §2.4). Each heartbeat restarts the phase. A {@link PreCandidateState} begins when there is
 * evidence that the leader is down, or when no heartbeat arrives within the election timeout.
 */
final class FollowerState implements ProposerState {
  private final ProposerContext context;

  /** When the election timeout expires. */
  private long deadline;

  /**
   * The time of the next pause check. A process pause can only be detected by a timer that fires
   * late.
   */
  private long checkAt;

  /** When this phase began. */
  private final long since;

  /**
   * Whether this phase began with a heartbeat, and nothing has since indicated that the leader is
   * down.
   */
  private boolean hasLeader;

  FollowerState(ProposerContext context, long now) {
    this(context, context.timeouts.electionTimeout(), now);
  }

  private FollowerState(ProposerContext context, long timeout, long now) {
    this.context = context;
    this.since = now;
    this.deadline = now + timeout;
    this.checkAt = now + checkInterval();
  }

  static FollowerState afterHeartbeat(ProposerContext context, long now) {
    FollowerState follower = new FollowerState(context, now);
    follower.hasLeader = true;
    return follower;
  }

  /**
   * Returns a state that waits only briefly before the next pre-campaign. A short wait is safe
   * because a pre-campaign cannot disrupt a healthy leader.
   */
  static FollowerState briefly(ProposerContext context, long now) {
    return new FollowerState(context, context.timeouts.shortWait(), now);
  }

  /**
   * Handles a report that a node's proposer is down, and shortens the election timeout if that node
   * is the leader. All followers receive the report at about the same time, so they take turns in
   * name order instead of competing.
   */
  ProposerState proposerDown(String node, long now, List<Effect> effects) {
    if (!hasLeader || !node.equals(context.leader().proposer())) {
      return this;
    }
    hasLeader = false;
    context.setCause("the leader " + node + " has stepped down or stopped");
    long turn =
        context.configuration().proposers().stream()
            .filter(other -> !other.equals(node) && other.compareTo(context.node) < 0)
            .count();
    deadline = Math.min(deadline, now + turn * context.timeouts.retransmitInterval());
    return tick(now, effects);
  }

  /** Abandons the proposer's ballot as a candidate or leader, and returns to following. */
  static FollowerState stepDown(
      ProposerContext context, Ballot ballot, String reason, long now, List<Effect> effects) {
    effects.add(new Effect.Publish(new ProtocolEvent.SteppedDown(ballot, reason)));
    context.setCause("ballot " + ballot + " was abandoned (" + reason + ")");
    return new FollowerState(context, now);
  }

  @Override
  public Proposer.Phase phase() {
    return Proposer.Phase.FOLLOWING;
  }

  @Override
  public Optional<Proposer.ElectionTimer> electionTimer() {
    return Optional.of(new Proposer.ElectionTimer(phase(), since, deadline));
  }

  @Override
  public long wakeUpAt() {
    return Math.min(deadline, checkAt);
  }

  @Override
  public ProposerState tick(long now, List<Effect> effects) {
    if (now < deadline) {
      checkAt = now + checkInterval();
      return this;
    }
    if (hasLeader) {
      String leader = context.leader().proposer();
      long millis = (now - since) / 1_000_000;
      context.setCause("the leader " + leader + " sent no heartbeat for " + millis + " ms");
      context.timeouts.expired(Set.of(leader), any -> !(any instanceof Message.ProposerDown), now);
    }
    return context.mayLead()
        ? PreCandidateState.start(context, now, effects)
        : new FollowerState(context, now);
  }

  @Override
  public void discountPause(long pause, long now) {
    deadline = context.timeouts.afterPause(deadline, pause, now);
  }

  @Override
  public void restartTimers(long deadline, long retransmitAt) {
    this.deadline = deadline;
  }

  /**
   * The interval between checks for a process pause. The interval is half the minimum election
   * timeout, so that enough of the timeout remains after an undetected pause.
   */
  private long checkInterval() {
    return context.settings.electionTimeoutMin().toNanos() / 2;
  }
}
