package synod.simulation.rule;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import synod.paxos.Ballot;
import synod.simulation.base.SimulationFailure;
import synod.simulation.base.Swarm;
import synod.simulation.node.SimNode;
import synod.simulation.node.Watcher;
import synod.store.KvStateMachine;

/**
 * Checks that the log time advances between two slots by no more than the real time between the
 * creations of their newest entries. Otherwise a lease from the first slot would expire early.
 */
public final class LogTimeNeverJumps implements Watcher {
  static final String RULE = "log time never jumps";

  private final Map<ByteBuffer, Long> createdAt = new HashMap<>();
  private long slot;
  private long logTime = -1;

  /** When the newest entry up to {@code slot} was created. */
  private long newest;

  @Override
  public void created(SimNode node, Ballot ballot, byte[] entry) {
    createdAt.put(ByteBuffer.wrap(entry), node.sim().queue().now());
  }

  @Override
  public void advanced(SimNode node, List<byte[]> values, KvStateMachine machine) {
    long last = machine.applied();
    if (last <= slot) {
      return;
    }
    long before = newest;
    for (byte[] value : values) {
      newest = Math.max(newest, createdAt.getOrDefault(ByteBuffer.wrap(value), 0L));
    }
    long passed = (newest - before) * LogTimeIsMeasured.FASTEST / 1_000 / Swarm.MILLI + 1;
    if (logTime >= 0 && machine.logTime() - logTime > passed) {
      throw new SimulationFailure(
          RULE,
          "%d ms from slot %d to %d, in %d ms",
          machine.logTime() - logTime,
          slot,
          last,
          passed);
    }
    slot = last;
    logTime = machine.logTime();
  }
}
