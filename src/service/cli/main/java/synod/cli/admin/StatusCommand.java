package synod.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import synod.cli.io.JsonOutput;
import synod.cli.io.Launcher;
import synod.cli.io.Table;
import synod.cli.remote.NodeAnswers.NodeAnswer;
import synod.cli.remote.PresentMembers;
import synod.cli.remote.StoreCommand;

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
    List<NodeAnswer> answers = PresentMembers.statuses(access(), timeout());
    print(json(answers), table(answers));
    if (!wantsJson()) {
      explanations(answers).stream().map(Launcher.CURRENT::adapt).forEach(streams()::line);
      tolerance(answers).map(Launcher.CURRENT::adapt).ifPresent(streams()::line);
    }
    boolean serves =
        answers.stream()
            .anyMatch(a -> a.json().path("ready").asBoolean() && !kind(a.json()).equals("witness"));
    return serves ? ExitCode.OK : fail(ExitCode.SOFTWARE, "no node serves");
  }

  /** Returns a line for each state that the table shortens, with the nodes that are in it. */
  private static List<String> explanations(List<NodeAnswer> answers) {
    Map<String, List<String>> nodes = new LinkedHashMap<>();
    for (NodeAnswer answer : answers) {
      if (!state(answer).equals(briefState(answer))) {
        nodes.computeIfAbsent(state(answer), any -> new ArrayList<>()).add(answer.node().name());
      }
    }
    return nodes.entrySet().stream()
        .map(each -> String.join(", ", each.getValue()) + ": " + each.getKey())
        .toList();
  }

  private static String state(NodeAnswer answer) {
    JsonNode status = answer.json();
    return Objects.requireNonNullElse(
        answer.problem(),
        (status.path("ready").asBoolean() ? "ready" : status.path("notReady").asText(""))
            + differing(status)
            + overQuota(status));
  }

  private static String briefState(NodeAnswer answer) {
    if (isUnsettled(answer.json())) {
      return membership(answer.json()).replace('_', ' ');
    } else if (state(answer).length() <= BRIEF) {
      return state(answer);
    }
    return answer.json().path("ready").asBoolean() ? "ready, but see below" : "see below";
  }

  /** Describes how many more acceptors may fail; empty if not all nodes were queried. */
  private static Optional<String> tolerance(List<NodeAnswer> answers) {
    Optional<JsonNode> config =
        answers.stream()
            .filter(NodeAnswer::isOk)
            .map(answer -> answer.json().path("config"))
            .filter(known -> known.path("nodes").size() == answers.size())
            .findFirst();
    // A majority is not enough for a cluster that has not formed.
    if (config.isEmpty()
        || answers.stream().filter(NodeAnswer::isOk).allMatch(StatusCommand::isForming)) {
      return Optional.empty();
    }
    long up = answers.stream().filter(StatusCommand::votes).count();
    int all = config.get().path("acceptors").size();
    JsonNode quorums = config.get().path("quorums");
    int needed = Math.max(quorums.path("phase1").asInt(), quorums.path("phase2").asInt());
    String present = "%d of %d acceptors are up, and %d are a quorum: ".formatted(up, all, needed);
    if (up < needed) {
      String outlook =
          answers.stream().anyMatch(StatusCommand::lacksData)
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

  private static boolean votes(NodeAnswer answer) {
    // A newly joined node runs its acceptor before it becomes a voter.
    return answer.isOk()
        && answer
            .json()
            .at("/config/acceptors")
            .valueStream()
            .anyMatch(answer.json().path("node")::equals)
        && answer.json().at("/roles/acceptor/state").asText().equals("up")
        && !lacksData(answer);
  }

  private static boolean isForming(NodeAnswer answer) {
    return membership(answer.json()).equals("forming");
  }

  private static boolean lacksData(NodeAnswer answer) {
    return WITHOUT_DATA.contains(membership(answer.json()));
  }

  private static String membership(JsonNode status) {
    return status.at("/cluster/membership").asText();
  }

  /** Whether the node's place in the cluster is the reason why it is not ready. */
  private static boolean isUnsettled(JsonNode status) {
    return status.hasNonNull("notReady")
        && !Set.of("", "voting", "replicating").contains(membership(status));
  }

  private static String kind(JsonNode status) {
    return status
        .at("/config/nodes")
        .valueStream()
        .filter(node -> node.has("roles") && node.path("name").equals(status.path("node")))
        .map(node -> JsonOutput.texts(node.path("roles")))
        .map(
            roles ->
                !roles.contains("acceptor")
                    ? "replica"
                    : roles.contains("learner") ? "voter" : "witness")
        .findFirst()
        .orElse("-");
  }

  private static ObjectNode json(List<NodeAnswer> answers) {
    ObjectNode json = JsonOutput.object();
    ArrayNode nodes = json.putArray("nodes");
    for (NodeAnswer answer : answers) {
      ObjectNode node = nodes.addObject().put("name", answer.node().name());
      node.put("url", answer.node().url()).put("problem", answer.problem());
      node.set("status", answer.json());
    }
    return json;
  }

  private static String table(List<NodeAnswer> answers) {
    List<List<String>> lines = new ArrayList<>(List.of(HEADINGS));
    answers.forEach(answer -> lines.add(cells(answer)));
    return Table.render(lines);
  }

  private static List<String> cells(NodeAnswer answer) {
    String name = answer.node().name();
    if (!answer.isOk()) {
      return List.of(name, "-", briefState(answer), "-", "-", "-", "-", "-", "-", "-");
    }
    JsonNode status = answer.json();
    return List.of(
        name,
        kind(status),
        briefState(answer),
        ballot(status.path("leader")),
        status.at("/slots/accepted").asText(),
        status.at("/slots/chosen").asText(),
        status.at("/slots/applied").asText(),
        kind(status).equals("witness") ? "-" : status.path("revision").asText(),
        routes(status.path("transport")),
        away(status.path("roles")));
  }

  /**
   * Returns the node's transport, and with Akka the peers for which it uses the channel instead.
   */
  private static String routes(JsonNode transport) {
    String name = transport.path("name").asText("-");
    List<String> fallbacks =
        transport
            .path("routes")
            .propertyStream()
            .filter(route -> !route.getValue().path("via").asText().equals("akka"))
            .map(Map.Entry::getKey)
            .toList();
    if (!name.equals("akka") || fallbacks.isEmpty()) {
      return name;
    }
    boolean usesAkka = fallbacks.size() < transport.path("routes").size();
    return usesAkka ? "akka, channel to " + String.join(" ", fallbacks) : "channel";
  }

  private static String differing(JsonNode status) {
    String others = names(status.path("differing"));
    return others.isEmpty() ? "" : ", its state differs from that of " + others;
  }

  private static String overQuota(JsonNode status) {
    String nodes = names(status.path("overQuota"));
    return nodes.isEmpty() ? "" : ", refuses puts: the disk or the quota of " + nodes + " is full";
  }

  private static String names(JsonNode list) {
    return String.join(", ", JsonOutput.texts(list));
  }

  private static String ballot(JsonNode ballot) {
    return ballot.isObject()
        ? ballot.path("proposer").asText() + ", round " + ballot.path("round").asText()
        : "none";
  }

  private static String away(JsonNode roles) {
    List<String> away = new ArrayList<>();
    for (Map.Entry<String, JsonNode> role : roles.properties()) {
      String state = role.getValue().path("state").asText();
      if (!state.equals("up")) {
        JsonNode back = role.getValue().path("backInMillis");
        away.add(
            role.getKey()
                + (back.isNumber() ? " (back in " + back.asText() + " ms)" : " (" + state + ")"));
      }
    }
    return String.join(", ", away);
  }
}
