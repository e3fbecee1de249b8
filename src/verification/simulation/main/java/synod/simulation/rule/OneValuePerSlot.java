package synod.simulation.rule;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import synod.paxos.Ballot;
import synod.simulation.base.SimulationFailure;
import synod.simulation.node.Watcher;

/** Checks that at most one value is chosen for each slot, across all ballots. */
public final class OneValuePerSlot implements Watcher {
  static final String RULE = "one value per slot";

  private final Map<Long, byte[]> chosen = new HashMap<>();
  private final Map<Long, Ballot> chosenAt = new HashMap<>();

  @Override
  public void chosen(long slot, Ballot ballot, byte[] value) {
    byte[] first = chosen.putIfAbsent(slot, value);
    Ballot firstAt = chosenAt.putIfAbsent(slot, ballot);
    if (first != null && first != value && !Arrays.equals(first, value)) {
      throw new SimulationFailure(
          RULE, "slot %d: chosen at %s, another at %s", slot, firstAt, ballot);
    }
  }
}
