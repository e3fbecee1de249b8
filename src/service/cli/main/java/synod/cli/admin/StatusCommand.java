package synod.cli.admin;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import synod.cli.io.JsonOutput;
import synod.cli.io.Launcher;
import synod.cli.io.Table;
import synod.cli.remote.NodeAnswers.NodeAnswer;
import synod.cli.remote.PresentMembers;
import synod.cli.remote.StoreCommand;
import synod.http.live.StatusJson;
import synod.http.live.StatusJson.BallotJson;
import synod.http.live.StatusJson.NodeJson;
import synod.http.live.StatusJson.QuorumsJson;
import synod.http.live.StatusJson.RoleJson;

/** {@code status}: shows the status of each node. */
@Command(
    name = "status",
    description = "Show each node's health, the leader, and each replica's progress.",
    exitCodeList = {"0:at least one node serves", "1:no node serves", "2:wrong usage"})
public final class StatusCommand extends StoreCommand {
  private static final List<String> HEADINGS =
      List.of(
          "NODE",
          "KIND",
          "STATE",
          "LEADER",
          "ACCEPTED",
          "CHOSEN",
          "APPLIED",
          "REVISION",
          "ROUTES",
          "AWAY");

  /** The length of the longest state that the table shows in full. */
  private static final int BRIEF = 24;

  /** The states in which an acceptor does not vote, and that a quorum alone may not end. */
  private static final Set<String> WITHOUT_DATA =
      Set.of("forming", "applying", "catching_up", "damaged", "fenced", "diverged");

  @Override
  public int run() {
    List<NodeAnswer<StatusJson>> answers = PresentMembers.statuses(access(), timeout());
    print(json(answers), table(answers));
    if (!wantsJson()) {
      explanations(answers).stream().map(Launcher.CURRENT::adapt).forEach(streams()::line);
      tolerance(answers).map(Launcher.CURRENT::adapt).ifPresent(streams()::line);
    }
    boolean serves =
        statuses(answers).stream()
            .anyMatch(status -> status.ready() && !kind(status).equals("witness"));
    return serves ? ExitCode.OK : fail(ExitCode.SOFTWARE, "no node serves");
  }

  /** Returns a line for each state that the table shortens, with the nodes that are in it. */
  private static List<String> explanations(List<NodeAnswer<StatusJson>> answers) {
    Map<String, List<String>> nodes = new LinkedHashMap<>();
    for (NodeAnswer<StatusJson> answer : answers) {
      if (!state(answer).equals(briefState(answer))) {
        nodes.computeIfAbsent(state(answer), any -> new ArrayList<>()).add(answer.node().name());
      }
    }
    return nodes.entrySet().stream()
        .map(each -> String.join(", ", each.getValue()) + ": " + each.getKey())
        .toList();
  }

  /** Returns the statuses of the nodes that have answered. */
  private static List<StatusJson> statuses(List<NodeAnswer<StatusJson>> answers) {
    return answers.stream().flatMap(answer -> answer.body().stream()).toList();
  }

  private static String state(NodeAnswer<StatusJson> answer) {
    return answer
        .body()
        .map(status -> readiness(status) + differing(status) + overQuota(status))
        .orElseGet(() -> requireNonNull(answer.problem()));
  }

  private static String readiness(StatusJson status) {
    return status.ready() ? "ready" : requireNonNullElse(status.notReady(), "");
  }

  private static String briefState(NodeAnswer<StatusJson> answer) {
    Optional<StatusJson> status = answer.body();
    if (status.isPresent() && isUnsettled(status.get())) {
      return status.get().cluster().membership().replace('_', ' ');
    } else if (state(answer).length() <= BRIEF) {
      return state(answer);
    }
    return status.filter(StatusJson::ready).isPresent() ? "ready, but see below" : "see below";
  }

  /** Describes how many more acceptors may fail; empty if not all nodes were queried. */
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
    String present = "%d of %d acceptors are up, and %d are a quorum: ".formatted(up, all, needed);
    if (up < needed) {
      String outlook =
          statuses.stream().anyMatch(StatusCommand::lacksData)
              ? ". Not every member has usable data: \"synod health\" says what to do"
              : ", and no data is lost";
      return Optional.of(present + "writes are blocked until a quorum is up" + outlook);
    }
    return Optional.of(
        present
            + (up == needed
                ? "none of them may fail"
                : up - needed + " more may fail without an outage"));
  }

  private static boolean votes(StatusJson status) {
    RoleJson acceptor = status.roles().get("acceptor");
    // A newly joined node runs its acceptor before it becomes a voter.
    return status.config().acceptors().contains(status.node())
        && acceptor != null
        && acceptor.state().equals("up")
        && !lacksData(status);
  }

  private static boolean isForming(StatusJson status) {
    return status.cluster().membership().equals("forming");
  }

  private static boolean lacksData(StatusJson status) {
    return WITHOUT_DATA.contains(status.cluster().membership());
  }

  /** Whether the node's place in the cluster is the reason why it is not ready. */
  private static boolean isUnsettled(StatusJson status) {
    return status.notReady() != null
        && !Set.of("voting", "replicating").contains(status.cluster().membership());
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

  private static String table(List<NodeAnswer<StatusJson>> answers) {
    List<List<String>> lines = new ArrayList<>(List.of(HEADINGS));
    answers.forEach(answer -> lines.add(cells(answer)));
    return Table.render(lines);
  }

  private static List<String> cells(NodeAnswer<StatusJson> answer) {
    String name = answer.node().name();
    if (!answer.isOk()) {
      return List.of(name, "-", briefState(answer), "-", "-", "-", "-", "-", "-", "-");
    }
    StatusJson status = answer.body().orElseThrow();
    return List.of(
        name,
        kind(status),
        briefState(answer),
        ballot(status.leader()),
        Long.toString(status.slots().accepted()),
        Long.toString(status.slots().chosen()),
        Long.toString(status.slots().applied()),
        kind(status).equals("witness") ? "-" : Long.toString(status.revision()),
        routes(status.transport()),
        away(status.roles()));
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

  private static String differing(StatusJson status) {
    String others = String.join(", ", status.differing());
    return others.isEmpty() ? "" : ", its state differs from that of " + others;
  }

  private static String overQuota(StatusJson status) {
    String nodes = String.join(", ", status.overQuota());
    return nodes.isEmpty() ? "" : ", refuses puts: the disk or the quota of " + nodes + " is full";
  }

  private static String ballot(@Nullable BallotJson ballot) {
    return ballot == null ? "none" : ballot.proposer() + ", round " + ballot.round();
  }

  private static String away(Map<String, RoleJson> roles) {
    List<String> away = new ArrayList<>();
    roles.forEach(
        (name, role) -> {
          if (!role.state().equals("up")) {
            Long back = role.backInMillis();
            away.add(name + " (" + (back == null ? role.state() : "back in " + back + " ms") + ")");
          }
        });
    return String.join(", ", away);
  }
}
