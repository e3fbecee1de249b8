package synod.cli.admin;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import synod.admin.status.StatusJson;
import synod.admin.status.StatusJson.NodeJson;
import synod.admin.status.StatusJson.QuorumsJson;
import synod.cli.io.JsonOutput;
import synod.cli.io.ProgramName;
import synod.cli.io.StateNames;
import synod.cli.io.Table;
import synod.cli.remote.AnsweringClusters;
import synod.cli.remote.CurrentMembers;
import synod.cli.remote.NodeAnswers.NodeAnswer;
import synod.cli.remote.StoreCommand;
import synod.membership.MemberState.Kind;
import synod.node.health.ClusterHealth;
import synod.platform.text.Durations;

/** {@code status}: shows the status of each node. */
@Command(
    name = "status",
    description = "Show each node's health, the leader, and each replica's progress.",
    exitCodeList = {"0:at least one node is ready", "1:no node is ready", "2:wrong usage"})
public final class StatusCommand extends StoreCommand {
  private static final List<String> HEADINGS =
      List.of(
          "NODE", "KIND", "STATE", "LEADER", "ACCEPTED", "CHOSEN", "APPLIED", "REVISION", "ROUTES");

  @Override
  public int run() {
    List<NodeAnswer<StatusJson>> answers = CurrentMembers.statuses(access(), timeout());
    print(json(answers), text(answers));
    if (statuses(answers).isEmpty() && access().refusesConnections()) {
      sayError(
          "no node can be reached. %s, or name other addresses with --cluster or --http"
              .formatted(access().howToStart()));
      return ExitCode.SOFTWARE;
    }
    boolean serves = statuses(answers).stream().anyMatch(StatusJson::ready);
    return serves ? ExitCode.OK : fail(ExitCode.SOFTWARE, "no node is ready");
  }

  /** Returns the table, and below it the details that it leaves out. */
  private static String text(List<NodeAnswer<StatusJson>> answers) {
    Map<String, List<String>> details = new LinkedHashMap<>();
    answers.forEach(answer -> details.put(answer.node().name(), details(answer)));
    AnsweringClusters clusters = new AnsweringClusters(answers);
    List<String> lines = new ArrayList<>(List.of(table(answers, clusters)));
    lines.addAll(StateNames.explanations(details));
    if (clusters.areSeveral()) {
      lines.add("The nodes belong to " + clusters.describe() + ". " + AnsweringClusters.ADVICE);
    } else {
      tolerance(answers).ifPresent(lines::add);
    }
    return ProgramName.CURRENT.adapt(String.join(System.lineSeparator(), lines));
  }

  /** Returns the statuses of the nodes that have answered. */
  private static List<StatusJson> statuses(List<NodeAnswer<StatusJson>> answers) {
    return answers.stream().flatMap(answer -> answer.body().stream()).toList();
  }

  private static List<String> details(NodeAnswer<StatusJson> answer) {
    if (!answer.isOk()) {
      return List.of(requireNonNull(answer.problem()));
    }
    StatusJson status = answer.body().orElseThrow();
    List<String> details = new ArrayList<>();
    Optional.ofNullable(status.notReady()).ifPresent(details::add);
    status
        .roles()
        .forEach(
            (name, role) ->
                Optional.ofNullable(role.backInMillis())
                    .map(
                        millis ->
                            "the "
                                + name
                                + " is back in "
                                + Durations.readable(Duration.ofMillis(millis)))
                    .ifPresent(details::add));
    if (!status.differing().isEmpty()) {
      details.add("its state differs from that of " + String.join(", ", status.differing()));
    }
    if (!status.overQuota().isEmpty()) {
      details.add(
          "refuses puts: the disk or the quota of "
              + String.join(", ", status.overQuota())
              + " is full");
    }
    return details;
  }

  /** Describes how many more members may fail; empty if not all nodes were queried. */
  private static Optional<String> tolerance(List<NodeAnswer<StatusJson>> answers) {
    List<StatusJson> statuses = statuses(answers);
    Optional<StatusJson.Config> config =
        statuses.stream()
            .map(StatusJson::config)
            .filter(known -> known.nodes().size() == answers.size())
            .findFirst();
    // A majority is not enough for a cluster that has not formed.
    if (config.isEmpty() || statuses.stream().allMatch(StatusCommand::isForming)) {
      return Optional.empty();
    }
    long up = statuses.stream().filter(StatusCommand::votes).count();
    int all = config.get().acceptors().size();
    QuorumsJson quorums = config.get().quorums();
    int needed = Math.max(quorums.phase1(), quorums.phase2());
    String present =
        "In this cluster, %d of %d acceptors vote, and %d are a quorum. "
            .formatted(up, all, needed);
    if (up < needed) {
      String outlook =
          statuses.stream().anyMatch(StatusCommand::lacksData)
              ? ". Not every member has usable data: \"synod health\" says what to do"
              : ", and no data is lost";
      return Optional.of(present + "Writes are blocked until a quorum votes" + outlook);
    }
    int proposers =
        (int)
            statuses.stream()
                .filter(status -> status.isUp("proposer") && status.isUp("learner"))
                .count();
    return Optional.of(present + ClusterHealth.tolerance((int) up - needed, proposers));
  }

  private static boolean votes(StatusJson status) {
    // A newly joined node runs its acceptor before it becomes a voter.
    return status.config().acceptors().contains(status.node())
        && status.isUp("acceptor")
        && !lacksData(status);
  }

  private static boolean isForming(StatusJson status) {
    return status.cluster().is(Kind.FORMING);
  }

  /** Whether an acceptor does not vote, in a state that a quorum alone may not end. */
  private static boolean lacksData(StatusJson status) {
    return status
        .cluster()
        .is(
            Kind.FORMING,
            Kind.APPLYING,
            Kind.CATCHING_UP,
            Kind.DAMAGED,
            Kind.FENCED,
            Kind.DIVERGED);
  }

  private static String kind(StatusJson status) {
    return status.config().nodes().stream()
        .filter(node -> node.name().equals(status.node()))
        .map(NodeJson::kind)
        .findFirst()
        .orElse("-");
  }

  private static ObjectNode json(List<NodeAnswer<StatusJson>> answers) {
    ObjectNode json = JsonOutput.object();
    ArrayNode nodes = json.putArray("nodes");
    for (NodeAnswer<StatusJson> answer : answers) {
      ObjectNode node = nodes.addObject().put("name", answer.node().name());
      node.put("url", answer.node().url()).put("problem", answer.problem());
      node.set("status", answer.json());
    }
    return json;
  }

  private static String table(List<NodeAnswer<StatusJson>> answers, AnsweringClusters clusters) {
    List<List<String>> lines = new ArrayList<>(List.of(HEADINGS));
    answers.forEach(answer -> lines.add(cells(answer, clusters)));
    return Table.render(lines);
  }

  private static List<String> cells(NodeAnswer<StatusJson> answer, AnsweringClusters clusters) {
    String name = answer.node().name();
    if (!answer.isOk()) {
      return List.of(
          name, "-", StateNames.withoutStatus(answer.refusal()), "-", "-", "-", "-", "-", "-");
    }
    StatusJson status = answer.body().orElseThrow();
    if (clusters.isForeign(answer)) {
      // Its leader and its slots cannot be compared with those of the other rows.
      String state =
          AnsweringClusters.isFenced(status) ? StateNames.of(status) : ClusterHealth.FOREIGN;
      return List.of(name, "-", state, "-", "-", "-", "-", "-", "-");
    }
    return List.of(
        name,
        kind(status),
        StateNames.of(status),
        StateNames.leader(status),
        Long.toString(status.slots().accepted()),
        Long.toString(status.slots().chosen()),
        Long.toString(status.slots().applied()),
        Long.toString(status.revision()),
        routes(status.transport()));
  }

  /**
   * Returns the node's transport, and with Akka the peers for which it uses the channel instead.
   */
  private static String routes(StatusJson.Transport transport) {
    String name = transport.name();
    List<String> fallbacks =
        transport.routes().entrySet().stream()
            .filter(route -> !route.getValue().usesAkka())
            .map(Map.Entry::getKey)
            .toList();
    if (!name.equals("akka") || fallbacks.isEmpty()) {
      return name;
    }
    boolean usesAkka = fallbacks.size() < transport.routes().size();
    return usesAkka ? "akka, channel to " + String.join(" ", fallbacks) : "channel";
  }
}
