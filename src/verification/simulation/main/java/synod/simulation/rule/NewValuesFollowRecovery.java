package synod.simulation.rule;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.simulation.base.SimulationFailure;
import synod.simulation.node.Computer;
import synod.simulation.node.Watcher;

/**
 * Checks that a leader proposes new values only after its recovered slots are chosen. Otherwise, a
 * later leader could put a new value before the first entry of this term. The timestamp of that
 * entry would still count, so log time could jump and leases would expire early.
 */
public final class NewValuesFollowRecovery implements Watcher {
  private record Proposal(long slot, ByteBuffer value) {}

  private final Ledger ledger;

  /** The ballot at which each value was first proposed. */
  private final Map<Proposal, Ballot> authors = new HashMap<>();

  /** The slots that each ballot has recovered, without those that were found to be chosen. */
  private final Map<Ballot, Set<Long>> recovering = new HashMap<>();

  private final Set<Ballot> withNewValues = new HashSet<>();

  public NewValuesFollowRecovery(Ledger ledger) {
    this.ledger = ledger;
  }

  @Override
  public void sent(Computer from, Effect.Send send) {
    if (!(send.message() instanceof Message.Accept accept)) {
      return;
    }
    Ballot ballot = accept.ballot();
    Set<Long> open = recovering.computeIfAbsent(ballot, any -> new TreeSet<>());
    Proposal proposal = new Proposal(accept.slot(), ByteBuffer.wrap(accept.value()));
    if (accept.value().length > 0
        && authors.computeIfAbsent(proposal, any -> ballot).equals(ballot)) {
      withNewValues.add(ballot);
    } else {
      open.add(accept.slot());
    }
    open.removeIf(slot -> ledger.chosen(slot) != null);
    if (withNewValues.contains(ballot) && !open.isEmpty()) {
      throw new SimulationFailure(
          "new values follow the recovery",
          "%s has proposed a new value, but its recovered slots %s are not chosen",
          ballot,
          open);
    }
  }
}
