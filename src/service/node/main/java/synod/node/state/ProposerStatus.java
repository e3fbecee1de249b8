package synod.node.state;

import synod.paxos.Ballot;

/**
 * What the proposer publishes about leadership.
 *
 * @param leader the highest leader ballot that the proposer has known. It never decreases, not even
 *     when the proposer restarts
 * @param elections how many times this node has become the leader
 */
public record ProposerStatus(Ballot leader, boolean isLeading, long elections) {
  /** The status until the proposer has run. */
  public static final ProposerStatus INITIAL = new ProposerStatus(Ballot.NONE, false, 0);

  /** Returns the status of a proposer that knows this leader, and leads or does not. */
  public ProposerStatus next(Ballot known, boolean leads) {
    return new ProposerStatus(
        known.isAbove(leader) ? known : leader, leads, elections + (leads && !isLeading ? 1 : 0));
  }
}
