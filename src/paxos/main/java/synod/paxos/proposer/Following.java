package synod.paxos.proposer;

import java.util.List;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.ProtocolEvent;

/**
 * The phase in which a proposer follows the leader and proposes nothing itself ("Paxos Made Simple"
 * §2.4). Each heartbeat restarts the phase. If no heartbeat arrives within the election timeout, a
 * {@link PreCampaign} begins.
 */
final class Following implements ProposerState {
  private final ProposerContext context;

  /** When the election timeout expires. */
  private long deadline;

  /**
   * The time of the next pause check. A process pause can only be detected by a timer that fires
   * late.
   */
  private long checkAt;

  Following(ProposerContext context, long now) {
    this.context = context;
    this.deadline = now + context.timeouts.electionTimeout();
    this.checkAt = now + checkInterval();
  }

  /** Abandons the proposer's ballot as a candidate or leader, and returns to following. */
  static Following stepDown(
      ProposerContext context, Ballot ballot, String reason, long now, List<Effect> effects) {
    effects.add(new Effect.Publish(new ProtocolEvent.SteppedDown(ballot, reason)));
    return new Following(context, now);
  }

  @Override
  public Proposer.Phase phase() {
    return Proposer.Phase.FOLLOWING;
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
    return context.mayLead()
        ? PreCampaign.start(context, now, effects)
        : new Following(context, now);
  }

  @Override
  public void discountPause(long pause, long now) {
    deadline = context.timeouts.afterPause(deadline, pause, now);
  }

  @Override
  public void restartTimers(long deadline, long repeatAt) {
    this.deadline = deadline;
  }

  /**
   * The interval between pause checks. It is half the minimum election timeout, so that enough of
   * the timeout remains after an undetected pause.
   */
  private long checkInterval() {
    return context.settings.electionTimeoutMin().toNanos() / 2;
  }
}
