package synod.node;

import java.util.EnumMap;
import java.util.Map;
import synod.membership.MemberState;
import synod.node.state.NodeSummary;
import synod.node.state.RoleState;
import synod.node.state.RoleStatus;
import synod.paxos.Ballot;
import synod.paxos.Role;

/** Creates the views that a node's actors would publish. */
public final class TestViews {
  private TestViews() {}

  /** Returns the view of a member that knows a leader and whose roles are all up. */
  public static NodeSummary serving(NodeSummary view, Ballot leader) {
    Map<Role, RoleStatus> roles = new EnumMap<>(Role.class);
    view.roles()
        .keySet()
        .forEach(role -> roles.put(role, new RoleStatus(RoleState.UP, 0, 0, 0, "")));
    return new NodeSummary(
        view.node(),
        MemberState.VOTING,
        "c1d2",
        roles,
        new NodeSummary.Leadership(
            leader, leader.proposer().equals(view.node()), !leader.equals(Ballot.NONE), 1),
        leader,
        new NodeSummary.Progress(1, 12, 11, 10, 9),
        false,
        false);
  }
}
