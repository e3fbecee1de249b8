package synod.simulation.rule;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import synod.paxos.DurableRecord;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;
import synod.paxos.Role;
import synod.simulation.base.SimulationFailure;
import synod.simulation.node.Computer;
import synod.simulation.node.SimNode;
import synod.simulation.node.Watcher;

/**
 * Checks that a proposer does not campaign while it knows that its replica has a large replication
 * lag. Campaigning is allowed if the replica has made no progress for at least the minimum election
 * timeout.
 */
public final class LaggardsCatchUpFirst implements Watcher {
  private final long timeoutNanos;
  private final Map<SimNode, Replica> replicas = new HashMap<>();

  /** The replica's progress, as reported to one incarnation of a proposer. */
  private static final class Replica {
    private long instance;
    private long firstUnchosen;
    private long chosenUpTo;

    /**
     * The time at which the lagging replica stopped making progress, or 0 if the replica is not
     * stalled.
     */
    private long stuckSince;
  }

  public LaggardsCatchUpFirst(PaxosSettings settings) {
    // Allow a margin, because simulated clocks run up to 5% fast.
    timeoutNanos = settings.electionTimeoutMin().toNanos() / 10 * 9;
  }

  @Override
  public void received(SimNode node, Role role, String from, Message message) {
    if (role == Role.PROPOSER && message instanceof Message.Progress progress) {
      Replica replica = replica(node);
      boolean learned =
          from.equals(node.name()) && progress.firstUnchosenSlot() > replica.firstUnchosen;
      if (learned) {
        replica.firstUnchosen = progress.firstUnchosenSlot();
      }
      replica.chosenUpTo = Math.max(replica.chosenUpTo, progress.highestChosen());
      boolean isFar = replica.chosenUpTo - replica.firstUnchosen >= PaxosSettings.CAUGHT_UP_SLOTS;
      if (!isFar) {
        replica.stuckSince = 0;
      } else if (learned || replica.stuckSince == 0) {
        replica.stuckSince = node.sim().queue().now();
      }
    }
  }

  @Override
  public void writing(Computer computer, List<DurableRecord> records) {
    if (!(computer instanceof SimNode node)) {
      return;
    }
    Replica replica = replica(node);
    if (records.stream().anyMatch(DurableRecord.Round.class::isInstance)
        && replica.stuckSince > 0
        && node.sim().queue().now() - replica.stuckSince < timeoutNanos) {
      throw new SimulationFailure(
          "laggards catch up first",
          "%s campaigns from slot %d on, although it knows that slot %d is chosen",
          node,
          replica.firstUnchosen,
          replica.chosenUpTo);
    }
  }

  private Replica replica(SimNode node) {
    Replica replica = replicas.get(node);
    if (replica == null || replica.instance != node.proposerIncarnation()) {
      replica = new Replica();
      replica.instance = node.proposerIncarnation();
      replicas.put(node, replica);
    }
    return replica;
  }
}
