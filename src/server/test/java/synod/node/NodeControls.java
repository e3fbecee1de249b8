package synod.node;

import akka.actor.typed.Behavior;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import synod.model.internal.AccessControl;
import synod.node.cluster.RelayActor;
import synod.node.config.Members;
import synod.node.config.NodeConfig;
import synod.node.message.RelayMessage;
import synod.node.runtime.PeerActors;
import synod.node.status.InCluster;
import synod.node.status.NodeEvent;
import synod.node.status.NodeEvents;
import synod.node.status.NodeStatus;
import synod.node.status.NodeStatus.Leadership;
import synod.node.status.NodeStatus.Membership;
import synod.node.status.NodeStatus.Progress;
import synod.node.status.NodeStatus.RoleState;
import synod.node.status.NodeStatus.RoleView;
import synod.node.status.NodeStatus.View;
import synod.node.status.Reachability;
import synod.paxos.Ballot;
import synod.paxos.Role;

/** Lets tests set a node's status and publish its events, as its actors do. */
public final class NodeControls {
  private NodeControls() {}

  public static void publish(NodeEvents events, NodeEvent event) {
    events.publish(event);
  }

  /** Returns the relay actor's behavior for a node that cannot reach any other node. */
  public static Behavior<RelayMessage> relay(NodeConfig config) {
    return RelayActor.create(
        config,
        () -> Members.of(config),
        relay -> new PeerActors(config.self().name(), () -> Members.of(config), (to, lost) -> {}));
  }

  public static void update(NodeStatus status, UnaryOperator<View> change) {
    status.update(change);
  }

  /** Sets the replica's users and roles; null if they are not known yet. */
  public static void access(NodeStatus status, AccessControl present) {
    status.access(present);
    status.confirmCurrent(present != null);
  }

  /** Returns the view of a member that knows a leader and whose roles are all up. */
  public static View serving(View view, Ballot leader) {
    Map<Role, RoleView> roles = new EnumMap<>(Role.class);
    view.roles().keySet().forEach(role -> roles.put(role, role(RoleState.UP)));
    return new View(
        view.node(),
        new InCluster(Membership.MEMBER, "c1d2", ""),
        roles,
        new Leadership(
            leader, leader.proposer().equals(view.node()), !leader.equals(Ballot.NONE), 1),
        leader,
        new Progress(12, 11, 10, 9),
        new Reachability(Set.of("n1", "n2"), Set.of("n3")),
        false,
        false);
  }

  public static View with(View view, Role role, RoleView state) {
    return view.withRole(role, before -> state);
  }

  /** Returns the view of a node that no longer hears from the leader, as in a network partition. */
  public static View unheard(View view) {
    return view.withLearner(
        view.leader(), false, view.progress().chosenSlot(), view.appliedSlot(), view.revision());
  }

  /** Returns the view of a node that is shutting down. */
  public static View stopping(View view) {
    return view.withStopping();
  }

  /** Returns the view of a node whose cluster is waiting for n3. */
  public static View forming(View view) {
    return view.withCluster(new InCluster(Membership.FORMING, null, "waiting for n3"));
  }

  /** Returns the view of a node that was removed from the cluster. */
  public static View removed(View view) {
    return view.withCluster(new InCluster(Membership.REMOVED, "c1d2", ""));
  }

  public static RoleView role(RoleState state) {
    return new RoleView(state, 0, 0, 0, "");
  }

  /** Returns the members that are listed in the configuration. */
  public static Members members(NodeConfig config) {
    return Members.of(config);
  }
}
