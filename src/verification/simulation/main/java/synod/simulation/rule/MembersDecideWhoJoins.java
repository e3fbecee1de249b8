package synod.simulation.rule;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import synod.membership.Address;
import synod.membership.DiskLineage;
import synod.membership.Member;
import synod.membership.Members;
import synod.membership.NodeRecord;
import synod.membership.PeerReport;
import synod.paxos.Message;
import synod.simulation.base.SimulationFailure;
import synod.simulation.node.Computer;
import synod.simulation.node.Epochs;
import synod.simulation.node.SimNode;
import synod.simulation.node.Watcher;
import synod.store.Epoch;

/**
 * Checks that only members join and receive data, and checks each change that the leader's node
 * makes without an operator.
 */
public final class MembersDecideWhoJoins implements Watcher {
  private final Epochs epochs;

  /** The latest epoch that each disk has entered, by disk ID. */
  private final Map<String, Long> entered = new HashMap<>();

  /** The node of each disk that has joined the cluster, by disk ID. */
  private final Map<String, Computer> joined = new HashMap<>();

  /** The epoch in which each node has admitted the latest request for data from each peer. */
  private final Map<Requester, Long> admittedIn = new HashMap<>();

  private record Requester(Computer node, Address peer) {}

  public MembersDecideWhoJoins(Epochs epochs) {
    this.epochs = epochs;
  }

  @Override
  public void entered(Computer node, Epoch epoch) {
    PeerReport own = node.view().reports().get(node.name());
    if (own != null) {
      // The reported ID differs from the durable ID while an old copy saves its new ID.
      entered.merge(DiskLineage.ownId(own.disk()), epoch.number(), Math::max);
    }
    entered.merge(DiskLineage.ownId(node.disk().id()), epoch.number(), Math::max);
  }

  /** An old copy stays a member, and may be named under its new ID before that ID is durable. */
  @Override
  public void drewId(SimNode node, String id) {
    if (node.disk().membership().isFormed()) {
      joined.put(id, node);
      entered.put(id, node.epoch());
    }
  }

  @Override
  public void saved(Computer node, NodeRecord stored) {
    // A confirmed copy may have entered an epoch while it was saving its ID.
    entered.merge(DiskLineage.ownId(stored.disk()), node.epoch(), Math::max);
    if (stored.isFormed()
        && joined.putIfAbsent(stored.disk(), node) == null
        && epochs.since(0).stream().noneMatch(node::isIn)) {
      throw new SimulationFailure("only members join", "%s joins %s", node, stored.members());
    }
  }

  @Override
  public void admitted(Computer node, String from, Message message) {
    if (message instanceof Message.FetchChosen
        || message instanceof Message.FetchSnapshot
        || message instanceof Message.FetchAccepted) {
      admittedIn.put(new Requester(node, node.view().peers().get(from).address()), epochOf(node));
    }
  }

  /** The membership core hears of a new epoch an instant after the learner. */
  private static long epochOf(Computer node) {
    Members appliedMembers = node.view().appliedMembers();
    return appliedMembers == null ? 0 : appliedMembers.epoch();
  }

  /** A request is judged when it arrives, so its answer may leave after its sender's removal. */
  @Override
  public void routed(Computer from, Computer to, Message message) {
    boolean isAnswer =
        message instanceof Message.ChosenValues
            || message instanceof Message.SnapshotPart
            || message instanceof Message.AcceptedEntries;
    long since =
        isAnswer ? admittedIn.getOrDefault(new Requester(from, to.address()), epochOf(from)) : 0;
    if ((isAnswer || message instanceof Message.Accept)
        && !isMember(to, from, epochs.since(since))) {
      throw new SimulationFailure(
          "data goes only to members", "%s sends %s to %s", from, message, to);
    }
  }

  /**
   * Whether a node is a member of one of these epochs. The sender may assume that a member has
   * moved to the address in the sender's own configuration.
   */
  private static boolean isMember(Computer node, Computer sender, List<Members> candidates) {
    boolean hasMoved =
        node.sim().operator().hasListed(sender, node)
            && candidates.stream().anyMatch(members -> members.node(node.name()).isPresent());
    return hasMoved
        || candidates.stream().anyMatch(members -> members.at(node.address()).isPresent());
  }

  @Override
  public void decided(Computer leader, Members next) {
    Members current = epochs.members(next.epoch() - 1);
    require(
        next.nodes().containsAll(current.nodes())
            && next.voterDisks().keySet().containsAll(current.voterDisks().keySet()),
        "a repair removes nobody",
        next);
    for (Member node : next.nodes()) {
      String vote = next.voterDisks().get(node.name());
      if (!current.nodes().contains(node)) {
        // Configurations also list the members of later epochs, which this leader has missed.
        boolean isListed =
            leader.sim().operator().lists(node)
                || epochs.since(next.epoch()).stream()
                    .flatMap(later -> later.at(node.address()).stream())
                    .anyMatch(member -> member.name().equals(node.name()));
        require(isListed, "the members decide who joins", next);
        require(
            epochs.since(0).stream()
                .limit(next.epoch())
                .allMatch(earlier -> earlier.at(node.address()).isEmpty()),
            "a removed node stays out",
            next);
      }
      if (vote != null && !current.isVoterDisk(node.name(), vote)) {
        Computer holder = joined.get(vote);
        require(
            holder != null && holder.host().equals(node.host()),
            "only the disk at the recorded address gets the vote",
            next);
        require(
            entered.getOrDefault(vote, 0L) >= current.epoch(),
            "a disk catches up before it gets a vote",
            next);
      }
    }
  }

  private static void require(boolean holds, String rule, Members next) {
    if (!holds) {
      throw new SimulationFailure(rule, "the next epoch would be %s", next);
    }
  }
}
