package synod.membership;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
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
  Optional<BootstrapResult> step(StepInputs known, boolean hasListened, long now) {
    if (now - deadline >= 0) {
      return result(
          Status.ABANDONED,
          "the nodes did not agree in time, so the command has formed no cluster. Check that they can reach each other, and run it again");
    } else if (!disks.isEmpty() || !hasListened) {
      return Optional.empty();
    }
    MemberState state = Formation.state(known);
    if (state.kind() != MemberState.Kind.FORMING || Formation.founders(known).isEmpty()) {
      return result(
          Status.REFUSED,
          known.name() + " is joining an existing cluster: " + state.problem().orElseThrow());
    }
    List<Member> present = present(known);
    Optional<String> obstacle = obstacle(known, present);
    if (obstacle.isPresent()) {
      return result(Status.REFUSED, obstacle.get());
    }
    String founder = Members.founder(present).name();
    if (!founder.equals(known.name())) {
      return result(
          Status.NOT_FOUNDER, "send the command to " + founder + ", the first voter that answers");
    }
    present.forEach(node -> disks.put(node.name(), Formation.diskOf(known, node)));
    return Optional.empty();
  }

  private static Optional<BootstrapResult> result(Status status, String detail) {
    return Optional.of(new BootstrapResult(status, detail));
  }

  /** Describes the cluster that the statement has formed. */
  BootstrapResult formed(Members members) {
    List<String> absent = members.votes().keySet().stream().filter(members::isAbsent).toList();
    int tolerated = disks.size() - members.quorum();
    return new BootstrapResult(
        Status.FORMED,
        "The cluster has formed from "
            + String.join(", ", disks.keySet())
            + ". It tolerates "
            + (tolerated == 0
                ? "no failure"
                : tolerated == 1 ? "1 failure" : tolerated + " failures")
            + (absent.isEmpty()
                ? "."
                : " until "
                    + String.join(", ", absent)
                    + (absent.size() == 1 ? " has" : " have")
                    + " started and caught up."));
  }

  /**
   * Returns a sentence about the command for a node that waits; empty if the command cannot help.
   */
  static String advice(StepInputs known) {
    List<Member> present = present(known);
    if (known.settings().self().clientPort() == 0
        || !known.stored().origin().isEmpty()
        || needed(known) == Formation.acceptors(known).size()) {
      return "";
    }
    String command =
        "if this cluster has never run, \"synod bootstrap\" forms it without the rest. If it has run before, that would start a second, empty cluster";
    if (present.size() < needed(known)) {
      return ". Once " + needed(known) + " acceptors are up, and only " + command;
    }
    return obstacle(known, present).isEmpty() ? ". Or, " + command : "";
  }

  private static List<Member> present(StepInputs known) {
    return Formation.acceptors(known).stream()
        .filter(
            node ->
                node.name().equals(known.name())
                    || known.freshAt(node.address()).filter(known::isAnswering).isPresent())
        .toList();
  }

  /** Two statements must have a disk in common, and the new cluster must be able to serve. */
  private static int needed(StepInputs known) {
    Quorums quorums = requireNonNull(known.settings().founders());
    return Math.max(quorums.size() / 2 + 1, Math.max(quorums.phase1(), quorums.phase2()));
  }

  /** Returns why the present acceptors cannot form a cluster; empty if they can. */
  private static Optional<String> obstacle(StepInputs known, List<Member> present) {
    List<String> names = present.stream().map(Member::name).toList();
    for (Member node : present) {
      String origin = known.stored().origin();
      Members agreed = known.stored().members();
      if (!node.name().equals(known.name())) {
        Optional<String> objection = Formation.objection(known, node);
        if (objection.isPresent()) {
          return objection;
        }
        PeerReport report = known.freshAt(node.address()).orElseThrow().report;
        origin = report.origin();
        agreed = report.members();
      }
      if (!origin.isEmpty()) {
        return Optional.of(
            node.name()
                + " was restored from a backup, so the cluster has run before. Restore and start all members");
      } else if (agreed != null
          && known.settings().lists(agreed.founder())
          && !names.contains(agreed.founder().name())) {
        String founder = agreed.founder().name();
        return Optional.of(
            node.name()
                + " has agreed to a cluster that "
                + founder
                + " may have formed. Start "
                + founder);
      }
    }
    if (present.size() < needed(known)) {
      return Optional.of(
          "a new cluster needs "
              + needed(known)
              + " acceptors, but "
              + known.name()
              + " reaches only "
              + names
              + ". Start more of them");
    }

    return present.stream().anyMatch(node -> node.has(Role.PROPOSER))
        ? Optional.empty()
        : Optional.of("none of " + names + " has a proposer. Start a voter that has one");
  }
}
