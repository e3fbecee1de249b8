package synod.node;

import akka.actor.typed.Behavior;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import synod.membership.MemberState;
import synod.membership.Members;
import synod.membership.MembershipView;
import synod.membership.NodeRecord;
import synod.membership.StateReason;
import synod.model.internal.AccessControl;
import synod.node.config.NodeConfig;
import synod.node.health.NodeEvent;
import synod.node.health.NodeEvents;
import synod.node.message.RelayMessage;
import synod.node.peer.PeerActors;
import synod.node.peer.RelayActor;
import synod.node.state.NodeSummary;
import synod.node.state.PeerAuthState;
import synod.node.state.RoleState;
import synod.node.state.RoleStatus;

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

  /** Sets the replica's users and roles. */
  public static void access(TestFacts facts, AccessControl present) {
    facts.learner.users().publish(present);
    hearsQuorum(facts, true);
    facts.confirmByRead(true);
  }

  public static void hearsQuorum(TestFacts facts, boolean hears) {
    facts
        .membership
        .users()
        .update(
            old -> new PeerAuthState(old.required(), old.areDisabled(), old.withdrawals(), hears));
  }

  /** Returns the view of a node whose cluster is waiting for n3. */
  public static NodeSummary forming(NodeSummary view) {
    return in(
        view,
        new MemberState(
            MemberState.Kind.FORMING,
            new StateReason.SilentFounders(List.of("n3"), Optional.empty())));
  }

  /** Returns the view of a node that was removed from the cluster. */
  public static NodeSummary removed(NodeSummary view) {
    return in(view, new MemberState(MemberState.Kind.REMOVED, StateReason.Simple.REMOVED));
  }

  /** Returns the view of a node in another state of membership. */
  public static NodeSummary in(NodeSummary view, MemberState state) {
    return new NodeSummary(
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
  public static void membership(TestFacts facts, MemberState present, String disk) {
    Members members = members(facts.config);
    NodeRecord stored =
        new NodeRecord(NodeRecord.Stage.FORMED, disk, "", List.of(), members, members, null, null);
    facts.wiring.publishMembers(
        new MembershipView(
            facts.config.self().name(),
            present,
            stored,
            members,
            members,
            new TreeMap<>(),
            new TreeMap<>(),
            List.of()));
  }

  public static RoleStatus role(RoleState state) {
    return new RoleStatus(state, 0, 0, 0, "");
  }

  /** Returns the members that are listed in the configuration. */
  public static Members members(NodeConfig config) {
    Map<String, String> votes = new TreeMap<>();
    config.quorums().acceptors().forEach(name -> votes.put(name, "disk"));
    return Members.initialMembers("c1d2", "", config.nodes(), config.quorums(), votes);
  }
}
