package synod.cli.io;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.admin.status.HealthJson;
import synod.admin.status.StatusJson;
import synod.membership.MemberState.Kind;
import synod.model.HealthReport.Verdict;
import synod.model.Reason;
import synod.node.health.ClusterHealth;
import synod.node.state.NotReadyReason;
import synod.node.state.RoleState;
import synod.paxos.Ballot;

/**
 * The words with which all commands describe a node. The first of these that applies is its state:
 *
 * <ol>
 *   <li>{@code unreachable}, if it does not answer;
 *   <li>its state of membership, such as {@code catching up}, if it lacks a right that it should
 *       have;
 *   <li>its roles that are not up, such as {@code acceptor down};
 *   <li>{@code not ready}, if it cannot serve for another reason, such as a missing leader;
 *   <li>{@code ready}.
 * </ol>
 *
 * <p>The live page builds the same words from the same labels, in {@code model.js}.
 */
public final class StateNames {
  public static final String UNREACHABLE = "unreachable";
  public static final String NOT_READY = "not ready";

  private static final List<String> SETTLED =
      Arrays.stream(Kind.values()).filter(Kind::isSettled).map(Kind::label).toList();

  /** The checks whose findings say why a member does not vote or serve. */
  private static final Set<String> SERVICE_CHECKS = Set.of("not_ready", "failed", "data_lost");

  private StateNames() {}

  /**
   * Returns the state of a node that has not given its status. A node withholds it until it knows
   * the cluster's users, as while the cluster forms, and from a client without the permission.
   *
   * @param refusal null if the node has not answered
   */
  public static String withoutStatus(@Nullable Reason refusal) {
    if (refusal == null) {
      return UNREACHABLE;
    }
    return refusal == Reason.UNAVAILABLE ? NOT_READY : "unknown";
  }

  /**
   * Returns a line for each detail, with the nodes that report it.
   *
   * @param details each node's name with its details, in the order of the table above them
   */
  public static List<String> explanations(Map<String, List<String>> details) {
    Map<String, List<String>> nodes = new LinkedHashMap<>();
    details.forEach(
        (node, own) ->
            own.forEach(
                detail -> nodes.computeIfAbsent(detail, any -> new ArrayList<>()).add(node)));
    return nodes.entrySet().stream()
        .map(each -> String.join(", ", each.getValue()) + ": " + each.getKey())
        .toList();
  }

  /** Returns a node's state by its own status. */
  public static String of(StatusJson status) {
    List<String> roles =
        status.roles().entrySet().stream()
            .filter(role -> !role.getValue().is(RoleState.UP))
            .map(role -> role.getKey() + " " + role.getValue().state())
            .toList();
    return of(status.cluster().membership(), roles, status.ready());
  }

  /**
   * Returns a member's state by its report to another node, which names at most one role that is
   * not up.
   */
  public static String of(HealthJson health, String member) {
    ClusterHealth.MemberHealth reported =
        health.members().stream()
            .filter(each -> each.name().equals(member))
            .findFirst()
            .orElse(null);
    if (reported == null || reported.state().equals(ClusterHealth.SILENT)) {
      return UNREACHABLE;
    }

    boolean hasProblem =
        health.findings().stream()
            .anyMatch(
                finding ->
                    member.equals(finding.member()) && SERVICE_CHECKS.contains(finding.check()));
    NotReadyReason.RoleNotUp role = reported.roleNotUp();
    List<String> roles = role == null ? List.of() : List.of(role.role() + " " + role.state());
    return of(reported.state(), roles, !hasProblem && !health.is(Verdict.UNAVAILABLE));
  }

  private static String of(String membership, List<String> rolesNotUp, boolean isReady) {
    if (!SETTLED.contains(membership)) {
      return membership.replace('_', ' ');
    } else if (!rolesNotUp.isEmpty()) {
      return String.join(", ", rolesNotUp);
    }
    return isReady ? "ready" : NOT_READY;
  }

  /**
   * Returns the leader with its ballot in the notation of the logs, as in {@code n4 at 1.n4}. A
   * node remembers its last leader during an outage, but nobody leads without a quorum.
   */
  public static String leader(StatusJson status) {
    Ballot leader = status.leaderBallot();
    return leader.equals(Ballot.NONE) || status.outage()
        ? "none"
        : leader.proposer() + " at " + leader;
  }
}
