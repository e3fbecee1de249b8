package synod.node.health;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import synod.membership.MemberState;
import synod.node.advice.MemberAdvice;
import synod.node.state.NodeSummary;
import synod.node.state.NotReadyReason;
import synod.node.state.RoleState;
import synod.node.state.RoleStatus;
import synod.paxos.Ballot;
import synod.paxos.Role;

/** Explains to clients and operators why a node does not serve requests. */
public final class NotReadyReasons {
  public static final String STOPPING = "the node is stopping";

  /** The reason that remains if the {@link NodeSummary} shows none. */
  public static final String NOT_CAUGHT_UP = "the replica has not caught up";

  private NotReadyReasons() {}

  /** Returns why the node is not {@linkplain NodeSummary#live live}; empty if it is. */
  public static Optional<String> failure(NodeSummary view) {
    if (view.membership().kind().isIsolated()
        || view.membership().kind() == MemberState.Kind.DAMAGED) {
      return MemberAdvice.problem(view.membership());
    }
    return view.roles().entrySet().stream()
        .filter(role -> view.hasFailed(role.getKey()))
        .map(role -> "the " + role.getKey().label() + " failed: " + role.getValue().detail())
        .findFirst();
  }

  /** Returns the error for clients while {@link synod.node.state.AuthState#isKnown} is false. */
  public static String refusal(NodeSummary view) {
    return "this node cannot serve requests: " + reason(view).orElse(NOT_CAUGHT_UP);
  }

  /** Returns the reason why the node cannot serve linearizable requests; empty if it can. */
  public static Optional<String> reason(NodeSummary view) {
    return cause(view).map(NotReadyReason::text);
  }

  /** Whether the {@link #reason} only repeats that the cluster is unavailable. */
  public static boolean isOutage(NodeSummary view) {
    return cause(view).filter(NotReadyReason::isOutage).isPresent();
  }

  /**
   * Returns what the node reports to its peers. A member's failed role comes first, because it
   * needs an operator. A role that is down may be the cause of an outage, so it takes precedence
   * over the outage.
   */
  static NotReadyReason reportedReason(NodeSummary view) {
    Optional<NotReadyReason> cause = cause(view);
    return firstRole(view, state -> state == RoleState.FAILED)
        .filter(any -> view.membership().kind().isSettled())
        .or(() -> cause.filter(found -> !found.isOutage()))
        .or(() -> firstRole(view, state -> state != RoleState.UP))
        .or(() -> cause)
        .orElse(NotReadyReason.NONE);
  }

  private static Optional<NotReadyReason> firstRole(
      NodeSummary view, Predicate<RoleState> isWanted) {
    return Arrays.stream(Role.values())
        .filter(role -> view.roles().containsKey(role) && isWanted.test(view.role(role).state()))
        .map(role -> describe(role, view.role(role)))
        .findFirst();
  }

  private static Optional<NotReadyReason> cause(NodeSummary view) {
    if (view.ready()) {
      return Optional.empty();
    }
    MemberState membership = view.membership();
    // A failed role explains more than the states that a start passes through.
    if (membership.reason().isPresent()
        && (view.live()
            || membership.kind().isIsolated()
            || membership.kind() == MemberState.Kind.DAMAGED)) {
      return MemberAdvice.problem(membership).map(NotReadyReason::of);
    }
    for (Role role : List.of(Role.GATEWAY, Role.LEARNER)) {
      if (view.roles().containsKey(role) && !view.isUp(role)) {
        return Optional.of(describe(role, view.role(role)));
      }
    }
    for (Role role : List.of(Role.ACCEPTOR, Role.PROPOSER)) {
      if (view.hasFailed(role)) {
        return Optional.of(describe(role, view.role(role)));
      }
    }

    if (view.stopping()) {
      return Optional.of(NotReadyReason.of(STOPPING));
    }
    if (view.leader().equals(Ballot.NONE)) {
      return Optional.of(NotReadyReason.outage("no leader is known"));
    }
    return Optional.of(
        view.leadership().isHeard()
            ? NotReadyReason.of(
                "the replica is catching up: it has applied slot "
                    + view.appliedSlot()
                    + " of "
                    + view.progress().chosenSlot())
            : NotReadyReason.outage(
                "no leader: an election is in progress, or this node cannot reach a quorum"));
  }

  /** Describes a role that is not up. */
  static NotReadyReason describe(Role role, RoleStatus down) {
    boolean byChaos = down.detail().isEmpty() && down.state() == RoleState.DOWN && down.stops() > 0;
    String why = byChaos ? "chaos has stopped it, and it restarts by itself" : down.detail();
    String verb = down.state() == RoleState.FAILED ? " has " : " is ";
    String state = down.state().label();
    return new NotReadyReason(
        "the " + role.label() + verb + state + (why.isEmpty() ? "" : ": " + why),
        false,
        new NotReadyReason.RoleNotUp(role.label(), state, byChaos));
  }
}
