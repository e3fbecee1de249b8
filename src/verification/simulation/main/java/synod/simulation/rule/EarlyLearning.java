package synod.simulation.rule;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.simulation.node.Computer;
import synod.simulation.node.SimNode;
import synod.simulation.node.Watcher;
import synod.store.log.AppliedCommand;

/**
 * Records the slots that a node has applied before any leader had counted a quorum for them. This
 * is not a rule, but shows that a run has exercised the rules in that situation.
 */
public final class EarlyLearning implements Watcher {
  private final BitSet counted = new BitSet();
  private final Map<Long, SimNode> firstLearners = new HashMap<>();

  @Override
  public void sent(Computer from, Effect.Send send) {
    if (send.message() instanceof Message.ChosenHere here) {
      counted.set((int) here.slot());
    }
  }

  @Override
  public void applied(
      SimNode node, long firstSlot, List<byte[]> values, List<AppliedCommand> results) {
    for (long slot = firstSlot; slot < firstSlot + values.size(); slot++) {
      if (!isCounted(slot)) {
        firstLearners.putIfAbsent(slot, node);
      }
    }
  }

  /** Whether a leader has counted a quorum of votes for the slot. */
  public boolean isCounted(long slot) {
    return counted.get((int) slot);
  }

  /** Whether the node has applied the slot before all other nodes and leaders knew its value. */
  public boolean learnedFirst(SimNode node, long slot) {
    return firstLearners.get(slot) == node;
  }

  /** The number of slots that were learned early. */
  public int slots() {
    return firstLearners.size();
  }
}
