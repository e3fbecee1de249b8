package synod.node.state;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import synod.model.internal.AccessControl;
import synod.node.config.NodeConfig;
import synod.paxos.Role;
import synod.store.ReadView;
import synod.store.ReadViews;

/**
 * The owners of the state that a node's actors share. All of them are thread-safe and outlive an
 * actor's restart.
 *
 * @param views the read views of this node's replica, which the learner publishes
 * @param queue the requests that wait for the gateway role
 */
public record NodeState(
    NodeFacts facts,
    MembershipFacts membership,
    ReplicaFacts replica,
    ReadViews views,
    AccessKnowledge access,
    SpaceFacts space,
    MemberHeaps heaps,
    RequestQueue queue,
    StopReasons stopReasons) {
  /** Returns the state of a node whose roles have not started yet. */
  public static NodeState initial(NodeConfig config) {
    String name = config.self().name();
    NodeFacts facts =
        new NodeFacts(
            name, Arrays.stream(Role.values()).filter(config::runs).collect(Collectors.toSet()));
    MemberHeaps heaps = new MemberHeaps();
    // The node's own heap must limit its first request, which can precede all reports of heaps.
    heaps.reported(name, config.admission().heap(), List.of(config.self()));
    return new NodeState(
        facts,
        new MembershipFacts(config, facts),
        new ReplicaFacts(),
        new ReadViews(),
        new AccessKnowledge(facts.waiters()),
        new SpaceFacts(),
        heaps,
        new RequestQueue(() -> facts.view().isUp(Role.GATEWAY)),
        new StopReasons());
  }

  /**
   * Returns users and roles that are at least as recent as all data that has been read. {@link
   * #access} alone may be too old, because the learner publishes a view before it updates that
   * knowledge. Thread-safe.
   */
  public AccessControl latestAccess() {
    AccessControl known = access.control();
    try (ReadView view = views.pin()) {
      return view == null || view.access().revision() <= known.revision() ? known : view.access();
    }
  }
}
