package synod.simulation.rule;

import synod.membership.DiskLineage;
import synod.membership.NodeRecord;
import synod.simulation.base.SimulationFailure;
import synod.simulation.node.Computer;
import synod.simulation.node.Epochs;
import synod.simulation.node.SimDisk;
import synod.simulation.node.Watcher;

/**
 * Checks that a member's current, intact disk never gives up its ID. That cannot be undone, and
 * stops the cluster if it happens to a majority. The rule also holds after a fork.
 */
public final class IntactDisksKeepTheirIds implements Watcher {
  private final Epochs epochs;

  public IntactDisksKeepTheirIds(Epochs epochs) {
    this.epochs = epochs;
  }

  @Override
  public void renamed(Computer node, NodeRecord from) {
    if (!from.isCopy() && !DiskLineage.continues(node.disk().id(), from.disk())) {
      requireOldCopy(node, from.disk());
    }
  }

  @Override
  public void discarding(Computer node) {
    SimDisk disk = node.disk();
    if (disk.damage() == SimDisk.Damage.NONE
        && epochs.latest().isVoterDisk(node.name(), disk.id())) {
      requireOldCopy(node, disk.id());
    }
  }

  private static void requireOldCopy(Computer node, String id) {
    if (!node.disk().mayHaveStartedBehind()) {
      throw new SimulationFailure("intact disks keep their IDs", "%s gives up %s", node, id);
    }
  }
}
