package synod.simulation.rule;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import synod.simulation.base.SimulationFailure;
import synod.simulation.node.Computer;
import synod.simulation.node.SimNode;
import synod.simulation.node.Watcher;
import synod.store.KvStateMachine;
import synod.store.log.AppliedCommand;

/**
 * Checks that every replica applies only chosen values, and has the same state as all other
 * replicas after the same slot. (The state machine itself checks that each slot is applied once and
 * in order.)
 */
public final class ReplicasAgree implements Watcher {
  private static final String RULE = "replicas agree";

  private final Ledger ledger;
  private final Map<Long, byte[]> digests = new HashMap<>();

  public ReplicasAgree(Ledger ledger) {
    this.ledger = ledger;
  }

  @Override
  public void applied(
      SimNode node, long firstSlot, List<byte[]> values, List<AppliedCommand> results) {
    long slot = firstSlot;
    for (byte[] value : values) {
      applied(node, slot++, value);
    }
  }

  private void applied(SimNode node, long slot, byte[] value) {
    byte[] chosen = ledger.chosen(slot);
    if (chosen == null) {
      throw new SimulationFailure(RULE, "%s applied slot %d, which isn't chosen", node, slot);
    }
    if (chosen != value && !Arrays.equals(chosen, value)) {
      // A learner rightly trusts a vote at a later ballot (P2b), so then the value was lost
      // earlier.
      String rule = ledger.hasLaterVoteFor(slot, value) ? OneValuePerSlot.RULE : RULE;
      throw new SimulationFailure(rule, "%s applied another value at slot %d", node, slot);
    }
  }

  @Override
  public void compared(Computer node, KvStateMachine machine) {
    compare(node.name(), machine);
  }

  /** Compares a replica's state with the other replicas' states at the same slot. */
  void compare(String node, KvStateMachine machine) {
    if (machine.applied() > 0 && ledger.chosen(machine.applied()) == null) {
      throw new SimulationFailure(
          RULE, "%s holds the state of slot %d, which isn't chosen", node, machine.applied());
    }
    byte[] digest = machine.digest();
    byte[] first = digests.putIfAbsent(machine.applied(), digest);
    if (first != null && !Arrays.equals(first, digest)) {
      throw new SimulationFailure(
          RULE, "%s holds another state than others after slot %d", node, machine.applied());
    }
  }
}
