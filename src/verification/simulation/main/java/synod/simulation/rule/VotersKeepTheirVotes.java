package synod.simulation.rule;

import java.util.List;
import synod.membership.Members;
import synod.paxos.DurableRecord;
import synod.simulation.base.SimulationFailure;
import synod.simulation.node.Computer;
import synod.simulation.node.Epochs;
import synod.simulation.node.Watcher;

/**
 * Checks that a learner never deletes the acceptor's entries of its current epoch if that epoch
 * names its disk. Only trimming may delete them, because a promise reports the trim point.
 */
public final class VotersKeepTheirVotes implements Watcher {
  private final Epochs epochs;

  public VotersKeepTheirVotes(Epochs epochs) {
    this.epochs = epochs;
  }

  @Override
  public void written(Computer node, List<DurableRecord> records) {
    for (DurableRecord record : records) {
      if (record instanceof DurableRecord.ChosenTrimmed trimmed && trimmed.votesToo()) {
        Members members = epochs.members(node.epoch());
        if (trimmed.below() > members.firstSlot()
            && members.isVoterDisk(node.name(), node.disk().id())) {
          throw new SimulationFailure(
              "voters keep their votes",
              "%s has a vote in epoch %d, and deletes its entries below %d",
              node,
              members.epoch(),
              trimmed.below());
        }
      }
    }
  }
}
