package synod.paxos.learner;

import java.util.List;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;

/**
 * Keeps a learner from filling its disk while the other nodes continue to choose values. Once space
 * is low, the learner may store another {@link PaxosSettings#bufferBytes}, and then pauses until
 * there is space again.
 *
 * <p>While no quorum has space, no new values are proposed. A learner that is nearly up to date
 * then applies the remaining values in any case, because reads wait for them.
 */
final class SpaceAllowance {
  private final String node;
  private final PaxosSettings settings;

  private boolean isLow;

  /** The bytes that may still be stored while space is low. */
  private long bytesLeft;

  /** The time until which the leader is assumed to propose no new values. */
  private long logRestsUntil = Long.MIN_VALUE;

  /** When the gateway must next be told of a pause. */
  private long announceAt = Long.MIN_VALUE;

  SpaceAllowance(String node, PaxosSettings settings) {
    this.node = node;
    this.settings = settings;
  }

  void setLow(boolean low) {
    if (low && !isLow) {
      bytesLeft = settings.bufferBytes();
    }
    isLow = low;
  }

  void reported(Message.QuorumSpace quorum, long now) {
    logRestsUntil =
        quorum.hasSpace() ? Long.MIN_VALUE : now + settings.electionTimeoutMin().toNanos();
  }

  void stored(byte[] value) {
    bytesLeft -= value.length + ChosenLog.VALUE_OVERHEAD;
  }

  /** Whether the rest of a snapshot may be fetched. If not, the learner pauses. */
  boolean admitsSnapshot(long bytes) {
    if (isLow && bytes > bytesLeft) {
      bytesLeft = 0;
      return false;
    }
    return true;
  }

  /**
   * @param slotsBehind the number of chosen slots that the learner has not applied
   */
  boolean mustPause(long slotsBehind, long now) {
    return isLow
        && bytesLeft <= 0
        && (now >= logRestsUntil || slotsBehind > PaxosSettings.CAUGHT_UP_SLOTS);
  }

  /** Tells the gateway of the pause if that is due, and returns when it is due next. */
  long announcePause(long now, List<Effect> effects) {
    if (now >= announceAt) {
      announceAt = now + settings.heartbeatInterval().toNanos();
      effects.add(new Effect.ToGateway(node, new Message.LearnerPaused()));
    }
    return announceAt;
  }
}
