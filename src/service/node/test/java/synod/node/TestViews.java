package synod.node;

import java.util.EnumMap;
import java.util.Map;
import synod.membership.MemberState;
import synod.node.state.NodeFacts.Leadership;
import synod.node.state.NodeFacts.Progress;
import synod.node.state.NodeFacts.RoleState;
import synod.node.state.NodeFacts.RoleView;
import synod.node.state.NodeFacts.View;
import synod.paxos.Ballot;
import synod.paxos.Role;
import synod.paxos.VotingRight;

/** Creates the views that a node's actors would publish. */
public final class TestViews {
  private TestViews() {}

  /** Returns the view of a member that knows a leader and whose roles are all up. */
  public static View serving(View view, Ballot leader) {
    Map<Role, RoleView> roles = new EnumMap<>(Role.class);
    view.roles().keySet().forEach(role -> roles.put(role, new RoleView(RoleState.UP, 0, 0, 0, "")));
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

  /** Returns the view of a node that no longer hears from the leader, as in a network partition. */
  public static View unheard(View view) {
    return view.withLearner(
        view.leader(), false, view.progress().chosenSlot(), view.appliedSlot(), view.revision());
  }
}
