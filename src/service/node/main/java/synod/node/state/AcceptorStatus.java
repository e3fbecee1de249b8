package synod.node.state;

import synod.paxos.Ballot;

/**
 * What the acceptor publishes. The values may not be durable yet.
 *
 * @param promised the ballot below which the acceptor no longer votes
 * @param trimmedBelow the trim point: every lower slot is chosen
 * @param lastSlot the highest slot that the acceptor has accepted
 */
public record AcceptorStatus(Ballot promised, long trimmedBelow, long lastSlot) {
  /** The status until the acceptor's log has been opened. */
  public static final AcceptorStatus INITIAL = new AcceptorStatus(Ballot.NONE, 0, 0);
}
