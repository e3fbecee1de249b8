package synod.node.cluster;

import java.time.Duration;

/**
 * Decides when a node reclaims the disk space of deleted keys while a quota is used up. That takes
 * a few rounds after each change of the store: tables are merged, then snapshots of the merged
 * tables replace older snapshots, which still hold the old ones. After that there is nothing to
 * reclaim until the store changes again.
 */
final class ReclaimSchedule {
  /** The pause between rounds, so that the disk has time for other work. */
  static final Duration INTERVAL = Duration.ofSeconds(3);

  /**
   * One round to flush memory to a table, one to merge that table, two for snapshots, and one in
   * reserve.
   */
  static final int ROUNDS = 5;

  private Object lastState;
  private int roundsLeft;
  private long nextAt = Long.MIN_VALUE / 2;

  /**
   * Must be called periodically.
   *
   * @param isNeeded whether any node's quota is used up
   * @param state any value that changes when the store or its history changes
   * @param now in nanoseconds
   * @return whether a round is due now
   */
  boolean isDue(boolean isNeeded, Object state, long now) {
    if (!isNeeded) {
      roundsLeft = 0;
      lastState = null;
      return false;
    }
    if (!state.equals(lastState)) {
      lastState = state;
      roundsLeft = ROUNDS;
    }
    if (roundsLeft == 0 || now < nextAt) {
      return false;
    }
    roundsLeft--;
    nextAt = now + INTERVAL.toNanos();
    return true;
  }

  /** Whether rounds are still to come. */
  boolean isAtWork() {
    return roundsLeft > 0;
  }
}
