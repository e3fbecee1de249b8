package synod.node;

import akka.actor.typed.Behavior;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import synod.membership.Members;
import synod.model.Reason;
import synod.model.internal.AccessControl;
import synod.model.request.Outcome;
import synod.node.config.NodeConfig;
import synod.node.health.NodeEvent;
import synod.node.health.NodeEvents;
import synod.node.message.RelayMessage;
import synod.node.peer.PeerActors;
import synod.node.peer.RelayActor;
import synod.node.request.Requests;
import synod.node.runtime.NodeContext;
import synod.node.state.InCluster;
import synod.node.state.NodeFacts.Leadership;
import synod.node.state.NodeFacts.Membership;
import synod.node.state.NodeFacts.Progress;
import synod.node.state.NodeFacts.RoleState;
import synod.node.state.NodeFacts.RoleView;
import synod.node.state.NodeFacts.View;
import synod.node.state.NodeState;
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

  /**
   * Returns the entrance of a node that has no reader threads and answers no queries about the
   * cluster.
   */
  public static Requests requests(NodeConfig config, NodeState state, NodeEvents events) {
    return new Requests(
        config,
        state,
        events,
        System::nanoTime,
        Runnable::run,
        (query, timeout) ->
            CompletableFuture.completedFuture(
                new Outcome.Refused(Reason.UNAVAILABLE, "there is no cluster")));
  }

  public static Requests requests(NodeContext node) {
    return requests(node.config(), node.state(), node.events());
  }

  public static void update(NodeState state, UnaryOperator<View> change) {
    state.facts().update(change);
  }

  /** Sets the replica's users and roles; null if they are not known yet. */
  public static void access(NodeState state, AccessControl present) {
    state.access().control(present);
    state.access().confirmCurrent(present != null);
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
        new Progress(1, 12, 11, 10, 9),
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
