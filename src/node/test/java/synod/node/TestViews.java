package synod.node;

import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import synod.node.status.InCluster;
import synod.node.status.NodeStatus.Leadership;
import synod.node.status.NodeStatus.Membership;
import synod.node.status.NodeStatus.Progress;
import synod.node.status.NodeStatus.RoleState;
import synod.node.status.NodeStatus.RoleView;
import synod.node.status.NodeStatus.View;
import synod.node.status.Reachability;
import synod.paxos.Ballot;
import synod.paxos.Role;

/** Creates the views that a node's actors would publish. */
public final class TestViews {
  private TestViews() {}

  /** Returns the view of a member that knows a leader and whose roles are all up. */
  public static View serving(View view, Ballot leader) {
    Map<Role, RoleView> roles = new EnumMap<>(Role.class);
    view.roles().keySet().forEach(role -> roles.put(role, new RoleView(RoleState.UP, 0, 0, 0, "")));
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

  /** Returns the view of a node that no longer hears from the leader, as in a network partition. */
  public static View unheard(View view) {
    return view.withLearner(
        view.leader(), false, view.progress().chosenSlot(), view.appliedSlot(), view.revision());
  }
}
