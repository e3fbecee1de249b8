package synod.simulation.rule;

import synod.simulation.base.SimulationFailure;
import synod.simulation.node.Computer;
import synod.simulation.node.SimDisk;
import synod.simulation.node.Watcher;
import synod.store.LeaderHistory;

/** Checks that a node moves intact data aside only if its cluster has all of its writes. */
public final class LostWritesAreKept implements Watcher {
  @Override
  public void discarding(Computer node) {
    if (node.disk().damage() == SimDisk.Damage.NONE
        && node.leaderHistory().lastWrite() > 0
        && node.sim().nodes().stream()
            .noneMatch(other -> other != node && hasWrites(other, node))) {
      throw new SimulationFailure(
          "lost writes are kept", "%s moves the only copy of its writes aside", node);
    }
  }

  private static boolean hasWrites(Computer other, Computer node) {
    LeaderHistory log = other.leaderHistory();
    long last = node.leaderHistory().lastWrite();
    return log != null
        && other.disk().membership().clusterId().equals(node.disk().membership().clusterId())
        && log.applied() >= last
        && log.forkWith(node.leaderHistory()).orElse(Long.MAX_VALUE) > last;
  }
}
