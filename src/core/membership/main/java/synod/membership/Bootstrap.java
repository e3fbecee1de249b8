package synod.membership;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import synod.membership.BootstrapResult.Reason;
import synod.membership.BootstrapResult.Status;
import synod.paxos.Quorums;
import synod.paxos.Role;

/**
 * An operator's statement that the cluster has never run, with which {@link Formation} does without
 * the acceptors that are absent.
 *
 * <p>Invariant: the statement holds only for the disks that answered when it was checked, and only
 * until it is answered. It is never stored, so it cannot apply to a disk that is emptied later.
 */
final class Bootstrap {
  final long request;
  private final long deadline;

  /** The disks for which the statement holds, by node name; empty until it has been checked. */
  private final Map<String, String> disks = new TreeMap<>();

  Bootstrap(long request, long deadline) {
    this.request = request;
    this.deadline = deadline;
  }

  Map<String, String> disks() {
    return disks;
  }

  /** Checks the statement of a node without a cluster. Returns a result if it has ended. */
  Optional<BootstrapResult> step(StepInputs inputs, boolean isDiscoveryDone, long now) {
    if (now - deadline >= 0) {
      return result(Status.ABANDONED, BootstrapResult.Simple.NO_AGREEMENT_IN_TIME);
    } else if (!disks.isEmpty() || !isDiscoveryDone) {
      return Optional.empty();
    }
    MemberState state = Formation.state(inputs);
    if (state.kind() != MemberState.Kind.FORMING
        || Formation.initialQuorumsText(inputs).isEmpty()) {
      return result(Status.REFUSED, new BootstrapResult.Joining(state));
    }
    List<Member> reachable = reachable(inputs);
    Optional<Reason> reason = whyBlocked(inputs, reachable);
    if (reason.isPresent()) {
      return result(Status.REFUSED, reason.get());
    }
    String founder = Members.founder(reachable).name();
    if (!founder.equals(inputs.name())) {
      return result(Status.NOT_FOUNDER, new BootstrapResult.OtherFounder(founder));
    }
    reachable.forEach(node -> disks.put(node.name(), Formation.diskOf(inputs, node)));
    return Optional.empty();
  }

  private static Optional<BootstrapResult> result(Status status, Reason reason) {
    return Optional.of(new BootstrapResult(status, reason));
  }

  /** Describes the cluster that the statement has formed. */
  BootstrapResult formed(Members members) {
    List<String> absent = members.voterDisks().keySet().stream().filter(members::isAbsent).toList();
    int tolerated = disks.size() - members.quorum();
    return new BootstrapResult(
        Status.FORMED, new BootstrapResult.Formed(List.copyOf(disks.keySet()), absent, tolerated));
  }

  /** Returns what the command would need at a node that waits; empty if the command cannot help. */
  static Optional<StateReason.BootstrapQuorum> quorum(StepInputs inputs) {
    List<Member> reachable = reachable(inputs);
    if (inputs.settings().self().clientPort() == 0
        || !inputs.nodeRecord().restoredFrom().isEmpty()
        || needed(inputs) == Formation.acceptors(inputs).size()) {
      return Optional.empty();
    }
    boolean isReachable = reachable.size() >= needed(inputs);
    return isReachable && whyBlocked(inputs, reachable).isPresent()
        ? Optional.empty()
        : Optional.of(new StateReason.BootstrapQuorum(needed(inputs), isReachable));
  }

  private static List<Member> reachable(StepInputs inputs) {
    return Formation.acceptors(inputs).stream()
        .filter(
            node ->
                node.name().equals(inputs.name())
                    || inputs.freshAt(node.address()).filter(inputs::isAnswering).isPresent())
        .toList();
  }

  /** Two statements must have a disk in common, and the new cluster must be able to serve. */
  private static int needed(StepInputs inputs) {
    Quorums quorums = requireNonNull(inputs.settings().initialQuorums());
    return Math.max(quorums.size() / 2 + 1, quorums.bothPhases());
  }

  /** Returns why the present acceptors cannot form a cluster; empty if they can. */
  private static Optional<Reason> whyBlocked(StepInputs inputs, List<Member> reachable) {
    List<String> names = reachable.stream().map(Member::name).toList();
    for (Member node : reachable) {
      String restoredFrom = inputs.nodeRecord().restoredFrom();
      Members agreed = inputs.nodeRecord().members();
      if (!node.name().equals(inputs.name())) {
        Optional<StateReason> refusal = Formation.whyRefused(inputs, node);
        if (refusal.isPresent()) {
          return refusal.map(BootstrapResult.Disagreement::new);
        }
        PeerReport report = inputs.freshAt(node.address()).orElseThrow().report;
        restoredFrom = report.restoredFrom();
        agreed = report.members();
      }
      if (!restoredFrom.isEmpty()) {
        return Optional.of(new BootstrapResult.Restored(node.name()));
      } else if (agreed != null
          && inputs.settings().lists(agreed.founder())
          && !names.contains(agreed.founder().name())) {
        return Optional.of(new BootstrapResult.MayHaveFormed(node.name(), agreed.founder().name()));
      }
    }
    if (reachable.size() < needed(inputs)) {
      return Optional.of(new BootstrapResult.TooFew(names, needed(inputs)));
    }

    return reachable.stream().anyMatch(node -> node.has(Role.PROPOSER))
        ? Optional.empty()
        : Optional.of(new BootstrapResult.NoProposer(names));
  }
}
