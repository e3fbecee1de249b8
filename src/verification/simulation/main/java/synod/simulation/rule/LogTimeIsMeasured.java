package synod.simulation.rule;

import java.util.List;
import synod.simulation.base.SimulationFailure;
import synod.simulation.base.Swarm;
import synod.simulation.node.SimNode;
import synod.simulation.node.Watcher;
import synod.store.log.AppliedCommand;

/**
 * Checks that log time never runs faster than real time, regardless of the leaders' clocks, so that
 * no session expires early.
 */
public final class LogTimeIsMeasured implements Watcher {
  /**
   * The maximum rate of a simulated monotonic clock, in thousandths of real time (1000 means no
   * drift).
   */
  static final long FASTEST = 1_050;

  private long first = Long.MAX_VALUE;

  @Override
  public void applied(
      SimNode node, long firstSlot, List<byte[]> values, List<AppliedCommand> results) {
    long logTime = node.logTime();
    if (logTime < 0) {
      return; // only no-ops have been applied so far
    }
    first = Math.min(first, logTime);
    long passed = node.sim().queue().now() / Swarm.MILLI * FASTEST / 1_000 + 1;
    if (logTime - first > passed) {
      throw new SimulationFailure(
          "the log's time is measured",
          "%s: %d ms went by in the log up to slot %d, and at most %d on any clock",
          node,
          logTime - first,
          firstSlot + values.size() - 1,
          passed);
    }
  }
}
