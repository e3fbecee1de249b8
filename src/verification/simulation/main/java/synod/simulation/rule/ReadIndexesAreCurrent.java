package synod.simulation.rule;

import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import synod.simulation.base.SimulationFailure;
import synod.simulation.node.SimNode;
import synod.simulation.node.Watcher;
import synod.store.log.AppliedCommand;

/**
 * Checks that a linearizable read is answered from a state that includes every slot that any
 * replica had applied when the gateway received the read. A read therefore sees everything that any
 * client may have seen.
 */
public final class ReadIndexesAreCurrent implements Watcher {
  static final String RULE = "read indexes are current";

  private final Map<Object, Long> atLeast = new IdentityHashMap<>();
  private long applied;

  @Override
  public void applied(
      SimNode node, long firstSlot, List<byte[]> values, List<AppliedCommand> results) {
    applied = Math.max(applied, firstSlot + values.size() - 1);
  }

  @Override
  public void readBegan(SimNode node, Object read) {
    atLeast.put(read, applied);
  }

  @Override
  public void readAnswered(SimNode node, Object read, long slot) {
    long expected = atLeast.getOrDefault(read, 0L);
    if (slot < expected) {
      throw new SimulationFailure(
          RULE,
          "%s answers at slot %d a read that began after slot %d was applied",
          node,
          slot,
          expected);
    }
  }
}
