package synod.node.maintenance;

import java.util.OptionalLong;

/**
 * Detects that this node's replica makes no progress while another member's replica is ahead. The
 * cause does not matter: the learner may have paused for space, wait for its disk or a snapshot, or
 * be down. A replica that applies anything is not stalled, however far it lags. Neither is a
 * replica in a cluster that is idle or stuck as a whole, because no other member would serve its
 * clients better. Not thread-safe.
 */
final class ReplicaStallDetector {
  /**
   * For how many intervals between checks a replica may stand still. Checks are counted instead of
   * time, so that a pause of the whole process does not count.
   */
  static final int INTERVALS = 5;

  /** A reopened replica applies slots again, which is no progress for its clients. */
  private long highestApplied;

  private int checksBehind;

  /**
   * Must be called at regular intervals.
   *
   * @param appliedElsewhere the highest slot that any member which still answers has applied
   * @return the slot at which the replica has stalled; empty if it has not
   */
  OptionalLong check(long applied, long appliedElsewhere) {
    boolean standsBehind = applied <= highestApplied && highestApplied < appliedElsewhere;
    highestApplied = Math.max(highestApplied, applied);
    checksBehind = standsBehind ? checksBehind + 1 : 0;
    return checksBehind > INTERVALS ? OptionalLong.of(highestApplied) : OptionalLong.empty();
  }
}
