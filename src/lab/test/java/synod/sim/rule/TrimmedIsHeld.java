package synod.sim.rule;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import synod.paxos.Configuration;
import synod.paxos.DurableRecord;
import synod.sim.SimulationFailure;
import synod.sim.client.Watcher;
import synod.sim.node.Computer;

/**
 * What an acceptor trims is held, durably and as applied state, by the learners of so many acceptor
 * nodes that every phase-1 quorum has one of them. An acceptor whose disk is gone can't be in such
 * a quorum any more, and whoever votes in an epoch holds all that was chosen before it. Nobody
 * trims the value that ends the epoch that his node is in.
 */
public final class TrimmedIsHeld implements Watcher {
  private final Epochs epochs;

  public TrimmedIsHeld(Epochs epochs) {
    this.epochs = epochs;
  }

  @Override
  public void written(Computer node, List<DurableRecord> records) {
    for (DurableRecord record : records) {
      if (record instanceof DurableRecord.Trimmed trimmed) {
        Configuration members = epochs.of(node.epoch());
        Set<String> holders = new HashSet<>();
        for (Computer other : node.sim().nodes()) {
          boolean isGone = !epochs.disks(node.epoch()).contains(other.disk().id());
          if (isGone || other.disk().snapshots().held() >= trimmed.below() - 1) {
            holders.add(other.name());
          }
        }
        boolean isHeld =
            trimmed.below() <= members.from() || members.quorums().blocksPhase1(holders);
        if (!isHeld || trimmed.below() > epochs.endOf(node.epoch())) {
          throw new SimulationFailure(
              "what is trimmed is held",
              "%s trims below %d, which only %s hold",
              node,
              trimmed.below(),
              holders);
        }
      }
    }
  }
}
