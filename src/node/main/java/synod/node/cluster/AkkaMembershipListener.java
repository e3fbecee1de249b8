package synod.node.cluster;

import akka.actor.Address;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ClusterEvent;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import synod.node.config.Members;
import synod.node.config.NodeConfig;
import synod.node.runtime.NodeContext;
import synod.node.status.NodeEvent;
import synod.node.status.NodeStatus;
import synod.node.status.Reachability;

/**
 * Publishes the Akka cluster's membership in the node's status. The membership is only
 * informational: nothing in the protocol depends on it.
 */
public final class AkkaMembershipListener {
  /** The maximum age of the published membership. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  public enum Command {
    LOOK
  }

  private AkkaMembershipListener() {}

  public static Behavior<Command> create(NodeContext node, Supplier<Members> members) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  Cluster cluster = Cluster.get(context.getSystem());
                  timers.startTimerWithFixedDelay(Command.LOOK, POLL_INTERVAL);
                  return Behaviors.receiveMessage(
                      look -> {
                        show(node, members.get(), cluster.state());
                        forgetFormerMembers(node, members.get(), cluster);
                        return Behaviors.same();
                      });
                }));
  }

  /**
   * Marks unreachable former members as down, because they would keep new nodes from fully joining.
   * Akka bans a downed process permanently. A node therefore marks others as down only while it is
   * in contact with the current leader, and thus knows the current members.
   */
  private static void forgetFormerMembers(NodeContext node, Members members, Cluster cluster) {
    NodeStatus.View view = node.status().view();
    if (members.epoch() == 0
        || !view.leadership().isHeard()
        || view.leader().epoch() != members.epoch()) {
      return;
    }
    for (Member member : cluster.state().getUnreachable()) {
      boolean hasLeft =
          members.former().stream().anyMatch(former -> isAt(former, member.address()))
              && members.nodes().stream().noneMatch(present -> isAt(present, member.address()));
      if (hasLeft && member.status() != MemberStatus.down()) {
        cluster.manager().tell(new Down(member.address()));
      }
    }
  }

  private static boolean isAt(NodeConfig.Node node, Address address) {
    return node.akkaAddress(address.system()).equals(address.toString());
  }

  private static void show(
      NodeContext node, Members known, ClusterEvent.CurrentClusterState state) {
    Set<String> members = new TreeSet<>();
    for (Member member : state.getMembers()) {
      if (member.status().equals(MemberStatus.up())) {
        members.add(name(known, member));
      }
    }
    Set<String> unreachable = new TreeSet<>();
    state.getUnreachable().forEach(member -> unreachable.add(name(known, member)));
    var now = new Reachability(Set.copyOf(members), Set.copyOf(unreachable));
    if (!now.equals(node.status().view().akka())) {
      node.status().update(view -> view.withReachability(now));
      node.events().publish(new NodeEvent.MembershipChanged(node.name(), members, unreachable));
    }
  }

  private static String name(Members known, Member member) {
    Address address = member.address();
    return known.allKnown().stream()
        .filter(peer -> isAt(peer, address))
        .map(NodeConfig.Node::name)
        .findFirst()
        .orElse(address.toString());
  }
}
