package synod.node.state;

import java.util.Map;
import java.util.Optional;
import synod.paxos.proposer.Proposer;

/**
 * What the proposer publishes about its work. It is only displayed.
 *
 * @param submissionsQueued the gateways' batches that wait for a slot
 * @param slotsInFlight the slots whose proposed value is not chosen yet
 * @param electionTimer on the node's monotonic clock; empty if the proposer leads or is stopped
 * @param contacts each acceptor's progress, by name; empty unless the proposer leads
 */
public record ProposerLoad(
    int submissionsQueued,
    int slotsInFlight,
    Optional<Proposer.ElectionTimer> electionTimer,
    Map<String, Proposer.Contact> contacts) {
  /** The load of a proposer that does not run. */
  public static final ProposerLoad NONE = new ProposerLoad(0, 0, Optional.empty(), Map.of());
}
