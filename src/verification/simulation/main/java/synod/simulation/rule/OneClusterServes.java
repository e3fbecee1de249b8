package synod.simulation.rule;

import synod.membership.NodeRecord;
import synod.simulation.base.SimulationFailure;
import synod.simulation.node.Computer;
import synod.simulation.node.Epochs;
import synod.simulation.node.Watcher;

/**
 * Checks that a voter on another cluster's disk does not serve that cluster, and that no node of
 * the simulated cluster is isolated without a reason.
 */
public final class OneClusterServes implements Watcher {
  private final Epochs epochs;

  public OneClusterServes(Epochs epochs) {
    this.epochs = epochs;
  }

  @Override
  public void elected(Computer node) {
    // A node that nobody has reached for a silence is a quorum by itself. The members claim only
    // their voters, so neither a removed node nor a new one that has no vote yet.
    if (node.disk().isForeign()
        && node.isIn(epochs.latest())
        && epochs.latest().isVoter(node.name())
        && (node.uptime() < node.suspectTimeout() || node.disk().membership().claim() != null)
        && epochs.since(0).stream()
            .filter(members -> !node.disk().mayHaveForgotten(members.epoch() + 1))
            .allMatch(members -> members.isVoter(node.name()))) {
      throw new SimulationFailure("only one cluster serves", "%s leads another cluster", node);
    }
  }

  @Override
  public void saved(Computer node, NodeRecord stored) {
    if (stored.isFormed() && (stored.fork() != null || stored.claim() != null)) {
      throw new SimulationFailure("a healthy node is not isolated", "%s saves %s", node, stored);
    }
  }
}
