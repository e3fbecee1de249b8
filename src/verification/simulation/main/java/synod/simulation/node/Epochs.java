package synod.simulation.node;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import synod.membership.Members;
import synod.membership.NodeRecord;
import synod.model.internal.Command;
import synod.paxos.Ballot;
import synod.paxos.Configuration;
import synod.simulation.base.SimulationFailure;
import synod.store.Epoch;
import synod.store.log.EntryCodec;

/**
 * Derives the members of each epoch from the founder's record and the chosen values. Checks that
 * only one cluster forms, that all replicas agree on its members, and that each slot is chosen only
 * by a ballot of the epoch in effect at that slot.
 */
public final class Epochs implements Watcher {
  public static final String RULE = "each slot has one epoch";

  /** The members and their configurations, indexed by epoch; empty until the cluster has formed. */
  private final List<Members> all = new ArrayList<>();

  private final List<Configuration> configurations = new ArrayList<>();

  /** The highest slot that was chosen in each epoch. */
  private final TreeMap<Long, Long> reached = new TreeMap<>();

  public boolean isFormed() {
    return !all.isEmpty();
  }

  public Members members(long epoch) {
    if (epoch >= all.size()) {
      throw new SimulationFailure(RULE, "a node is in epoch %d, which was never chosen", epoch);
    }
    return all.get((int) epoch);
  }

  public Members latest() {
    return all.get(all.size() - 1);
  }

  /** The given epoch and all later ones. */
  public List<Members> since(long epoch) {
    return all.subList((int) Math.min(epoch, all.size()), all.size());
  }

  public Configuration of(long epoch) {
    return configurations.get((int) members(epoch).epoch());
  }

  public Configuration of(Ballot ballot) {
    return of(ballot.epoch());
  }

  /** The configuration that decides a slot whose predecessors are chosen. */
  public Configuration deciding(long slot) {
    int epoch = 0;
    while (endOf(epoch) < slot) {
      epoch++;
    }
    return of(epoch);
  }

  /** The number of epochs after the first. */
  public int changes() {
    return Math.max(0, all.size() - 1);
  }

  /** The slot of the value that ended an epoch. */
  public long endOf(long epoch) {
    return epoch + 1 < all.size() ? members(epoch + 1).firstSlot() - 1 : Long.MAX_VALUE;
  }

  @Override
  public void saved(Computer node, NodeRecord stored) {
    if (!stored.isFormed() || (isFormed() && stored.clusterId().equals(latest().cluster()))) {
      return;
    }
    // A founder may lose its disk before any other node has heard that the cluster has formed.
    boolean isGone =
        reached.isEmpty()
            && node.sim().nodes().stream()
                .noneMatch(other -> other != node && other.disk().membership().isFormed());
    if (!isGone) {
      throw new SimulationFailure("only one cluster forms", "%s forms %s", node, stored.members());
    }
    all.clear();
    configurations.clear();
    add(stored.members());
  }

  @Override
  public void entered(Computer node, Epoch epoch) {
    if (epoch.number() > 0 && !members(epoch.number()).equals(Members.of(epoch))) {
      throw new SimulationFailure(RULE, "%s has other members in epoch %d", node, epoch.number());
    }
  }

  @Override
  public void chosen(long slot, Ballot ballot, byte[] value) {
    long epoch = ballot.epoch();
    Command.ChangeMembers change = EntryCodec.change(value, epoch);
    if (change != null && epoch == latest().epoch()) {
      Members next = Members.of(new Epoch(epoch + 1, slot + 1, change.members()));
      add(next);
    }
    reached.merge(epoch, slot, Math::max);
    if (reached.get(epoch) > endOf(epoch) || slot < members(epoch).firstSlot()) {
      throw new SimulationFailure(
          RULE,
          "slot %d was chosen at %s; epochs begin at %s",
          slot,
          ballot,
          all.stream().map(Members::firstSlot).toList());
    }
  }

  private void add(Members members) {
    all.add(members);
    configurations.add(members.configuration());
  }
}
