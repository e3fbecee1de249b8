package synod.node.admin;

import synod.paxos.Ballot;

/**
 * The end of a transfer of leadership.
 *
 * @param leader the highest leader ballot known to this node
 */
public record LeaderTransfer(Result result, Ballot leader) {
  /** The result of a transfer. */
  public enum Result {
    MOVED,
    LED_ALREADY,
    /** This node knows of no active leader with a quorum, so there is nothing to transfer. */
    NO_LEADER,
    /**
     * The target did not take over in time. It may still take over if it receives the last request.
     */
    NOT_IN_TIME
  }
}
