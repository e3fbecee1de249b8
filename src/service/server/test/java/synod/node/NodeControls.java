package synod.node;

import akka.actor.typed.Behavior;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import synod.membership.MemberState;
import synod.membership.Members;
import synod.membership.MembershipView;
import synod.membership.NodeRecord;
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
import synod.node.state.NodeFacts.Leadership;
import synod.node.state.NodeFacts.Progress;
import synod.node.state.NodeFacts.RoleState;
import synod.node.state.NodeFacts.RoleView;
import synod.node.state.NodeFacts.View;
import synod.node.state.NodeState;
import synod.paxos.Ballot;
import synod.paxos.Role;
import synod.paxos.VotingRight;

/** Lets tests set a node's status and publish its events, as its actors do. */
public final class NodeControls {
  private NodeControls() {}

  public static void publish(NodeEvents events, NodeEvent event) {
    events.publish(event);
  }

  /** Returns the relay actor's behavior for a node that cannot reach any other node. */
  public static Behavior<RelayMessage> relay(NodeConfig config) {
    return RelayActor.create(
        config, () -> members(config), relay -> new PeerActors((to, lost) -> {}));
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
        new MemberState.Voting(VotingRight.FULL),
        "c1d2",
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
    return in(view, new MemberState.Forming("waiting for n3"));
  }

  /** Returns the view of a node that was removed from the cluster. */
  public static View removed(View view) {
    return in(view, new MemberState.Removed(VotingRight.NONE, true));
  }

  /** Returns the view of a node in another state of membership. */
  public static View in(View view, MemberState state) {
    return new View(
        view.node(),
        state,
        state.kind().hasCluster() ? view.clusterId() : null,
        view.roles(),
        view.leadership(),
        view.promised(),
        view.progress(),
        view.lowSpace(),
        view.stopping());
  }

  /** Publishes the membership of a node whose disk is the given one; the epoch names "disk". */
  public static void membership(
      NodeState state, NodeConfig config, MemberState present, String disk) {
    Members members = members(config);
    NodeRecord stored =
        new NodeRecord(
            NodeRecord.Stage.FORMED, disk, "", List.of(), members, members, 0, null, null, false);
    state
        .membership()
        .view(
            new MembershipView(
                config.self().name(),
                present,
                stored,
                members,
                members,
                new TreeMap<>(),
                new TreeMap<>(),
                List.of(),
                0,
                null));
  }

  public static RoleView role(RoleState state) {
    return new RoleView(state, 0, 0, 0, "");
  }

  /** Returns the members that are listed in the configuration. */
  public static Members members(NodeConfig config) {
    Map<String, Members.Vote> votes = new TreeMap<>();
    config.quorums().acceptors().forEach(name -> votes.put(name, new Members.Vote("disk", 1)));
    return Members.founding("c1d2", "", config.nodes(), config.quorums(), votes);
  }
}
