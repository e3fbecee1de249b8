package synod.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import synod.cli.io.ExitCodes;
import synod.cli.io.JsonOutput;
import synod.cli.io.Launcher;
import synod.cli.io.Table;
import synod.cli.remote.NodeAnswers;
import synod.cli.remote.NodeAnswers.NodeAnswer;
import synod.cli.remote.StoreCommand;
import synod.client.exception.RefusedException;
import synod.model.Reason;

/** {@code health}: shows the verdict that the nodes compute for the whole cluster. */
@Command(
    name = "health",
    description = {
      "Show whether the cluster is available, how many failures it tolerates, and what to fix.",
      "Checks the quorum, lag, disk space, quota, certificates, versions and scheduled backups."
    },
    exitCodeList = {
      "0:healthy, or the member can be stopped",
      "1:the check failed",
      "2:wrong usage",
      "3:no such member",
      "4:the member cannot be stopped now",
      "6:degraded",
      "7:unavailable, or no node answers"
    })
public final class HealthCommand extends StoreCommand {
  private static final String PATH = "/v1/health";

  @Option(
      names = "--can-stop",
      paramLabel = "NAME",
      description = "Only check whether this member can be stopped now without an outage.")
  private @Nullable String stopping;

  @Override
  public int run() {
    JsonNode health;
    try {
      health = fetch();
    } catch (RefusedException e) {
      if (e.reason() != Reason.UNAVAILABLE) {
        throw e;
      }
      String summary = "The cluster is unavailable from here: " + access().explain(e);
      ObjectNode json = JsonOutput.object().put("verdict", "unavailable").put("summary", summary);
      print(json, summary);
      return ExitCodes.UNAVAILABLE;
    }
    if (stopping != null) {
      return canStop(health, stopping);
    }
    print(health, Launcher.CURRENT.adapt(text(health)));
    return switch (health.path("verdict").asText()) {
      case "healthy" -> ExitCode.OK;
      case "degraded" -> ExitCodes.DEGRADED;
      default -> ExitCodes.UNAVAILABLE;
    };
  }

  /**
   * Asks every node, because a node that is cut off considers the cluster unavailable. The answer
   * of a leader with a quorum is preferred, since writes depend on the members that it can reach.
   */
  private JsonNode fetch() {
    List<JsonNode> answers =
        NodeAnswers.ask(
                access().nodes(), access().nodes().addresses(), timeout(), "GET", PATH, null)
            .stream()
            .filter(NodeAnswer::isOk)
            .map(NodeAnswer::json)
            .toList();
    JsonNode best =
        answers.stream()
            .max(
                Comparator.comparing(
                        (JsonNode one) -> !one.path("verdict").asText().equals("unavailable"))
                    .thenComparing(one -> one.path("node").equals(one.path("leader")))
                    .thenComparing(one -> one.path("voting").asInt()))
            // This request retries until the timeout, and explains a failure.
            .orElseGet(() -> ask("GET", PATH));
    // Only a node itself knows what its cluster file says.
    Map<JsonNode, JsonNode> notices = new LinkedHashMap<>();
    Stream.concat(Stream.of(best), answers.stream())
        .flatMap(one -> one.path("notices").valueStream())
        .forEach(notice -> notices.putIfAbsent(notice.path("problem"), notice));
    ((ObjectNode) best).putArray("notices").addAll(notices.values());
    return best;
  }

  private int canStop(JsonNode health, String name) {
    JsonNode member =
        health
            .path("members")
            .valueStream()
            .filter(each -> each.path("name").asText().equals(name))
            .findFirst()
            .orElse(null);
    if (member == null) {
      String names = String.join(", ", health.path("members").findValuesAsText("name"));
      return fail(ExitCodes.NOT_FOUND, name + " is not a member; the members are " + names);
    }
    String obstacle = member.path("cannotStop").textValue();
    ObjectNode json = JsonOutput.object().put("member", name).put("canStop", obstacle == null);
    json.put("reason", obstacle).set("findings", health.path("findings"));
    if (obstacle == null) {
      return print(json, name + " can be stopped now.");
    }
    List<String> lines = findings(health.path("findings"));
    lines.add(name + " cannot be stopped now: " + obstacle + ".");
    print(json, Launcher.CURRENT.adapt(String.join(System.lineSeparator(), lines)));
    return ExitCodes.CONDITION_FAILED;
  }

  private static String text(JsonNode health) {
    List<List<String>> table = new ArrayList<>();
    table.add(List.of("NODE", "KIND", "STATE", "VOTES", "SLOTS BEHIND", "LAST BACKUP", "CAN STOP"));
    for (JsonNode member : health.path("members")) {
      JsonNode age = member.path("backupAgeSeconds");
      table.add(
          List.of(
              member.path("name").asText(),
              member.path("kind").asText().toLowerCase(Locale.ROOT),
              state(member),
              member.path("votes").asBoolean() ? "yes" : "no",
              member.path("slotsBehind").asText("-"),
              age.isNumber() ? age.asLong() / 60 + " min ago" : "-",
              member.hasNonNull("cannotStop") ? "no" : "yes"));
    }
    List<String> lines = new ArrayList<>(List.of(health.path("summary").asText()));
    lines.addAll(findings(health.path("findings")));
    lines.addAll(findings(health.path("notices")));
    lines.addAll(List.of("", Table.render(table)));
    return String.join(System.lineSeparator(), lines);
  }

  /** A member keeps the state "voting", which is its right to vote, while its acceptor is down. */
  private static String state(JsonNode member) {
    String state = member.path("state").asText();
    return state.equals("voting") && !member.path("votes").asBoolean()
        ? "cannot vote now"
        : state.replace('_', ' ');
  }

  private static List<String> findings(JsonNode listed) {
    List<String> lines = new ArrayList<>();
    for (JsonNode finding : listed) {
      lines.add("- " + finding.path("problem").asText());
      lines.add("  " + finding.path("action").asText());
    }
    return lines;
  }
}
