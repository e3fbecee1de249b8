package synod.simulation.rule;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import synod.membership.Members;
import synod.paxos.Configuration;
import synod.paxos.DurableRecord;
import synod.simulation.base.SimulationFailure;
import synod.simulation.node.Computer;
import synod.simulation.node.Epochs;
import synod.simulation.node.Watcher;

/**
 * Checks that an acceptor trims a slot only after enough acceptor nodes have durably applied the
 * slot to intersect every phase-1 quorum. An acceptor that lost its disk can no longer be part of
 * such a quorum. Every voter of an epoch holds all values chosen before that epoch.
 *
 * <p>Also checks that no acceptor trims the value that ends its node's current epoch.
 */
public final class TrimmedEntriesAreStored implements Watcher {
  private final Epochs epochs;

  public TrimmedEntriesAreStored(Epochs epochs) {
    this.epochs = epochs;
  }

  @Override
  public void written(Computer node, List<DurableRecord> records) {
    for (DurableRecord record : records) {
      if (record instanceof DurableRecord.Trimmed trimmed) {
        Configuration members = epochs.of(node.epoch());
        Members listed = epochs.members(node.epoch());
        Set<String> holders = new HashSet<>(listed.voterDisks().keySet());
        for (Computer other : node.sim().nodes()) {
          if (other.isIn(listed)
              && other.disk().heldIn(listed).orElse(Long.MAX_VALUE) < trimmed.below() - 1) {
            holders.remove(other.name());
          }
        }
        boolean isHeld =
            trimmed.below() <= members.from() || members.quorums().blocksPhase1(holders);
        if (!isHeld || trimmed.below() > epochs.endOf(node.epoch())) {
          throw new SimulationFailure(
              "trimmed entries are stored",
              "%s trims below %d, which only %s hold",
              node,
              trimmed.below(),
              holders);
        }
      }
    }
  }
}
