package synod.membership.transcript;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import synod.membership.DiskDoubt;
import synod.membership.DiskLineage;
import synod.membership.DiskPosition;
import synod.membership.MemberState;
import synod.membership.Members;
import synod.membership.MembershipView;
import synod.membership.NodeRecord;
import synod.membership.PeerObservations;
import synod.membership.PeerReport;
import synod.paxos.Ballot;
import synod.paxos.Configuration;
import synod.paxos.Message;
import synod.paxos.Role;

/** The wording of a transcript's output. Each description follows the name of a node. */
final class Descriptions {
  private static final List<Message> MESSAGES =
      List.of(
          new Message.Prepare(Ballot.NONE, 1),
          new Message.Accept(Ballot.NONE, 1, new byte[0]),
          new Message.Submit(0, 0, new byte[0]),
          new Message.Durable(0, 0),
          new Message.ReadIndexRequest(0, 0),
          new Message.FetchChosen(1),
          new Message.FetchAccepted(1));

  private Descriptions() {}

  /** Describes a state, and the right to vote unless the state implies it. */
  static String state(MemberState state) {
    StringBuilder text = new StringBuilder("is " + state.kind().label());
    if (state.mayVote() && state.kind() != MemberState.Kind.VOTING) {
      text.append(", still votes");
    }
    if (state.isDecommissioned()) {
      text.append(", may stop");
    }
    return text.toString();
  }

  static String status(MembershipView view) {
    MemberState state = view.state();
    return state.reason().map(why -> "is not ready: " + reason(why)).orElse("is ready");
  }

  static String answer(Enum<?> status, Optional<?> reason) {
    return "answers " + status + reason.map(why -> ": " + reason(why)).orElse("");
  }

  /** Shortens the members in a reason to their names and hosts. */
  private static String reason(Object reason) {
    return reason
        .toString()
        .replaceAll("\\bMember\\[name=(\\w+), host=(\\w+),.*?roles=.*?]]", "$1@$2");
  }

  /** Describes what a new record adds. An epoch that the node has applied anyway is left out. */
  static Optional<String> saved(Disk disk, NodeRecord next) {
    NodeRecord before = disk.stored();
    Members members = next.members();
    List<String> facts = new ArrayList<>();
    if (!before.isFormed() && next.isFormed()) {
      facts.add("disk " + next.disk() + " belongs to " + next.clusterId());
    } else if (!next.isFormed() && !Objects.equals(members, before.members())) {
      facts.add("disk " + next.disk() + " agrees to " + members.cluster());
    } else if (next.isFormed()
        && members.epoch() > Math.max(before.members().epoch(), disk.epoch().number())) {
      facts.add("epoch " + members.epoch() + " has begun");
    }
    if (before.isFormed() && !DiskLineage.continues(next.disk(), before.disk())) {
      String copy = before.isCopy() ? " has copied files" : " is an older copy";
      facts.add("disk " + before.disk() + copy + ", and becomes " + next.disk());
    } else if (before.isCopy() && !next.isCopy()) {
      facts.add("its copied files are confirmed as " + next.disk());
    } else if (before.isFormed() && !next.disk().equals(before.disk())) {
      facts.add("disk " + before.disk() + " is now " + next.disk());
    }
    if (!claim(next).equals(claim(before))) {
      facts.add(claim(next));
    }
    if (!Objects.equals(next.fork(), before.fork())) {
      facts.add("its log forks at slot " + next.fork());
    }
    return facts.isEmpty() ? Optional.empty() : Optional.of("stores: " + String.join("; ", facts));
  }

  private static String claim(NodeRecord stored) {
    NodeRecord.Claim claim = stored.claim();
    return claim == null
        ? "no cluster claims it"
        : claim.members().cluster() + (claim.wasServing() ? " serves and claims it" : " claims it");
  }

  /** Describes how an epoch differs from the previous epoch. */
  static String change(Members current, Members next) {
    List<String> before = facts(current);
    List<String> changed = facts(next).stream().filter(fact -> !before.contains(fact)).toList();
    return changed.isEmpty() ? "no difference" : String.join("; ", changed);
  }

  private static List<String> facts(Members members) {
    List<String> facts = new ArrayList<>();
    facts.add("members " + members.nodes().stream().map(NodeSettings::format).toList());
    members.former().forEach(node -> facts.add(node.name() + " is removed"));
    members
        .voterDisks()
        .forEach(
            (name, disk) ->
                facts.add(
                    name
                        + (members.isAbsent(name)
                            ? " has no disk yet"
                            : " votes with disk " + disk)));
    facts.add("quorums " + members.quorums().phase1() + "/" + members.quorums().phase2());
    members.addedAs().keySet().stream()
        .map(
            name ->
                name
                    + (members.isUnnamed(name)
                        ? " is a placeholder"
                        : " was added as " + members.originalName(name)))
        .forEach(facts::add);
    return facts;
  }

  static String view(Node node) {
    MembershipView view = node.view();
    List<String> lines = new ArrayList<>();
    lines.add(
        "may run " + Arrays.stream(Role.values()).filter(view::mayRun).map(Role::label).toList());
    Members members = view.members();
    if (members != null) {
      Configuration roles = view.configuration(node.disk.epoch());
      lines.add("epoch " + members.epoch() + ": " + String.join("; ", facts(members)));
      lines.add(
          "roles in epoch %s: proposers %s, learners %s"
              .formatted(roles.epoch(), roles.proposers(), roles.learners()));
      lines.add(
          "answering %s, verified %s"
              .formatted(
                  view.reports().keySet(),
                  view.verifiedReports().stream().map(PeerReport::name).toList()));
      node.settings.differencesFrom(members).forEach(text -> lines.add("unlike its list: " + text));
    }
    return String.join("\n", lines);
  }

  static String report(PeerReport report) {
    PeerObservations seen = report.observations();
    Stream<String> lines =
        Stream.of(
                Stream.of("reports " + position(DiskPosition.of(report))),
                seen.disks().stream().map(disk -> "has seen " + position(disk)),
                Stream.of(report.doubt())
                    .filter(doubt -> doubt != DiskDoubt.NONE)
                    .map(doubt -> "doubts its disk: " + doubt),
                seen.silent().stream().map(name -> name + " is silent"),
                report.endorsed().stream().map(node -> "endorses " + node))
            .flatMap(part -> part);
    return lines.collect(joining("\n"));
  }

  private static String position(DiskPosition at) {
    return "disk " + at.disk() + " at slot " + at.slot() + " of epoch " + at.epoch();
  }

  static String messages(Node from, Node to) {
    return "may send "
        + MESSAGES.stream()
            .filter(message -> from.canSend(to, message))
            .map(message -> message.getClass().getSimpleName())
            .toList()
        + " to "
        + to.view().name();
  }
}
