package synod.simulation.rule;

import static synod.membership.MemberState.Kind.APPLYING;
import static synod.membership.MemberState.Kind.CATCHING_UP;
import static synod.membership.MemberState.Kind.CHECKING;
import static synod.membership.MemberState.Kind.DAMAGED;
import static synod.membership.MemberState.Kind.DIVERGED;
import static synod.membership.MemberState.Kind.FENCED;
import static synod.membership.MemberState.Kind.FORMING;
import static synod.membership.MemberState.Kind.REMOVED;
import static synod.membership.MemberState.Kind.REPLICATING;
import static synod.membership.MemberState.Kind.VOTING;

import java.util.Map;
import java.util.Set;
import synod.membership.MemberState.Kind;
import synod.simulation.base.SimulationFailure;
import synod.simulation.node.SimNode;
import synod.simulation.node.Watcher;

/**
 * Checks that a process changes its state only along the arrows in docs/internals/membership.md. A
 * test compares that diagram with {@link #ARROWS}.
 */
public final class StatesFollowTheDiagram implements Watcher {
  /** The states that can follow any other state. The diagram omits them. */
  public static final Set<Kind> EXCEPTIONAL = Set.of(DAMAGED, FENCED, DIVERGED, REMOVED);

  /** The successors of the other states. */
  public static final Map<Kind, Set<Kind>> ARROWS =
      Map.of(
          FORMING, Set.of(APPLYING, CATCHING_UP, REPLICATING, CHECKING, VOTING),
          APPLYING, Set.of(FORMING, CATCHING_UP, REPLICATING),
          CATCHING_UP, Set.of(REPLICATING, CHECKING, VOTING),
          REPLICATING, Set.of(CATCHING_UP, CHECKING, VOTING),
          CHECKING, Set.of(VOTING, CATCHING_UP, REPLICATING),
          VOTING, Set.of(CATCHING_UP, REPLICATING));

  @Override
  public void changedState(SimNode node, Kind from, Kind to) {
    if (!isLegal(from, to)) {
      throw new SimulationFailure(
          "states follow the diagram", "%s goes from %s to %s", node, from, to);
    }
  }

  /** A diverged process never serves again. The other exceptional states end with their cause. */
  private static boolean isLegal(Kind from, Kind to) {
    if (EXCEPTIONAL.contains(from)) {
      return from == DIVERGED ? to == FENCED : to.hasCluster();
    }
    return EXCEPTIONAL.contains(to) || ARROWS.get(from).contains(to);
  }
}
