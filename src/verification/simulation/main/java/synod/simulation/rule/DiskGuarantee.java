package synod.simulation.rule;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.simulation.base.SimulationFailure;
import synod.simulation.node.Computer;
import synod.simulation.node.Epochs;
import synod.simulation.node.SimNode;
import synod.simulation.node.Watcher;

/**
 * The limit of the fault model: a value may be lost only in an epoch in which an older copy of a
 * disk has voted under its old ID. Scenarios check the cases in which a copy must be noticed.
 */
public final class DiskGuarantee implements Watcher {
  /** The rules that a lost value breaks first. */
  private static final Set<String> LOSSES =
      Set.of(OneValuePerSlot.RULE, Epochs.RULE, ReadIndexesAreCurrent.RULE, NoVoteIsConcealed.RULE);

  /** The epochs in which a copy has voted, although it may have forgotten votes of that epoch. */
  private final Set<Long> unsafe = new HashSet<>();

  private final Epochs epochs;

  /** The epoch of the latest choice, proposal, or answer for a read. */
  private long epoch;

  DiskGuarantee(Epochs epochs) {
    this.epochs = epochs;
  }

  /** Whether the guarantee allows the breach of a rule by the latest event. */
  public boolean excuses(SimulationFailure breach) {
    return unsafe.contains(epoch) && LOSSES.contains(breach.rule());
  }

  /** Whether the guarantee may allow a loss that cannot be attributed to an epoch. */
  public boolean mayExcuse() {
    return !unsafe.isEmpty();
  }

  @Override
  public void chosen(long slot, Ballot ballot, byte[] value) {
    epoch = ballot.epoch();
  }

  @Override
  public void sent(Computer from, Effect.Send send) {
    if (send.message() instanceof Message.Accept accept) {
      epoch = accept.ballot().epoch();
    } else if (send.message() instanceof Message.Unasked statement) {
      epoch = statement.ballot().epoch();
    } else if (send.message() instanceof Message.LastVote answer) {
      epoch = answer.epoch();
      voted(from, epoch);
    } else if (send.message() instanceof Message.Promise promise) {
      voted(from, promise.ballot().epoch());
    } else if (send.message() instanceof Message.HeartbeatAck ack) {
      voted(from, ack.ballot().epoch());
    }
  }

  @Override
  public void readAnswered(SimNode node, Object read, long slot) {
    epoch = epochs.deciding(slot + 1).epoch();
  }

  @Override
  public void writing(Computer node, List<DurableRecord> records) {
    for (DurableRecord record : records) {
      if (record instanceof DurableRecord.Accepted vote) {
        voted(node, vote.entry().ballot().epoch());
      }
    }
  }

  private void voted(Computer node, long in) {
    if (node.disk().mayHaveForgotten(in)) {
      unsafe.add(in);
    }
  }
}
