package synod.node.state;

import synod.paxos.Ballot;

/**
 * What the learner publishes about its progress.
 *
 * @param leader the highest leader ballot that the learner has known
 * @param isLeaderHeard whether the learner has recently heard from a leader with a quorum
 * @param chosenSlot the highest slot that is known to be chosen
 * @param appliedSlot the last applied slot
 * @param revision the store's revision
 */
public record LearnerStatus(
    Ballot leader, boolean isLeaderHeard, long chosenSlot, long appliedSlot, long revision) {
  /** Returns the status of a learner that has not run yet, and whose state has this revision. */
  public static LearnerStatus stored(long revision) {
    return new LearnerStatus(Ballot.NONE, false, 0, 0, revision);
  }

  /**
   * Returns this status, but with a leader and a revision that are no lower than before. A
   * restarted learner may be behind, and clients must not see either of them decrease.
   */
  public LearnerStatus notBelow(LearnerStatus before) {
    return new LearnerStatus(
        leader.isAbove(before.leader) ? leader : before.leader,
        isLeaderHeard,
        chosenSlot,
        appliedSlot,
        Math.max(revision, before.revision));
  }

  /** Returns this status without contact to a leader. */
  public LearnerStatus unheard() {
    return new LearnerStatus(leader, false, chosenSlot, appliedSlot, revision);
  }
}
