package synod.simulation.rule;

import java.util.List;
import synod.membership.MemberState;
import synod.paxos.DurableRecord;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.simulation.base.SimulationFailure;
import synod.simulation.node.Computer;
import synod.simulation.node.Epochs;
import synod.simulation.node.Watcher;

/**
 * Checks that an acceptor promises, votes, confirms a leader and answers reads only after it has
 * checked its disk, and only in an epoch that its node has reached and that names its durable disk
 * ID.
 */
public final class OnlyNamedDisksVote implements Watcher {
  private final Epochs epochs;

  public OnlyNamedDisksVote(Epochs epochs) {
    this.epochs = epochs;
  }

  @Override
  public void writing(Computer node, List<DurableRecord> records) {
    for (DurableRecord record : records) {
      if (record instanceof DurableRecord.Promised promised) {
        check(node, promised.ballot().epoch());
      } else if (record instanceof DurableRecord.Accepted vote) {
        check(node, vote.entry().ballot().epoch());
      }
    }
  }

  @Override
  public void sent(Computer from, Effect.Send send) {
    if (send.message() instanceof Message.HeartbeatAck ack) {
      check(from, ack.ballot().epoch());
    } else if (send.message() instanceof Message.LastVote answer) {
      check(from, answer.epoch());
    }
  }

  private void check(Computer node, long epoch) {
    String disk = node.disk().id();
    if (node.is(MemberState.Kind.CHECKING)
        || epoch > node.epoch()
        || !epochs.members(epoch).isVoterDisk(node.name(), disk)) {
      throw new SimulationFailure(
          "only named disks vote",
          "%s answers for epoch %d with disk %s in epoch %d, and is %s",
          node,
          epoch,
          disk,
          node.epoch(),
          node.view().state());
    }
  }
}
