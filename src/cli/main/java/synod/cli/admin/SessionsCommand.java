package synod.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.io.ExitCodes;
import synod.cli.io.HttpAnswer;
import synod.cli.io.JsonOutput;
import synod.cli.io.Streams;
import synod.cli.io.Table;
import synod.cli.io.Text;
import synod.cli.io.UsageException;
import synod.cli.remote.ClusterAccess;
import synod.cli.remote.StoreCommand;

/** {@code sessions}: lists and closes client sessions. */
@Command(
    name = "sessions",
    sortOptions = false,
    description = {
      "List the open sessions and their clients, or close some.",
      "A client whose session is closed can't retry its writes any more: it reports their"
          + " outcome as unknown, and opens a new session."
    },
    exitCodeListHeading = ExitCodes.HEADING,
    exitCodeList = {"0:listed, or closed", "1:failed, or not all were closed", "2:wrong usage"})
public final class SessionsCommand extends StoreCommand {
  private static final List<String> HEADINGS = List.of("SESSION", "CLIENT", "NODE", "TTL", "IDLE");
  private static final int GONE = 410;

  @Parameters(
      arity = "0..*",
      paramLabel = "SESSION",
      description = "Ids of the sessions to close, with --close.")
  private List<String> ids = List.of();

  @Option(
      names = "--client",
      paramLabel = "ADDRESS",
      description = "Only sessions of this client, as the list names it.")
  private String client;

  @Option(
      names = "--close",
      description = "Close the sessions with the given ids, or all of --client.")
  private boolean close;

  public SessionsCommand(ClusterAccess access, Streams streams) {
    super(access, streams);
  }

  @Override
  public int run() {
    if (close ? ids.isEmpty() == (client == null) : !ids.isEmpty()) {
      throw new UsageException(
          "sessions lists all or those of one --client; with --close it takes either ids or a"
              + " --client");
    }
    if (!close) {
      List<JsonNode> sessions = list();
      streams().line(wantsJson() ? json(sessions).toString() : table(sessions));
      return ExitCode.OK;
    }
    int closed = 0;
    for (String id : ids.isEmpty() ? idsOf(list()) : ids) {
      closed += close(id) ? 1 : 0;
    }
    streams()
        .line(
            wantsJson()
                ? JsonOutput.object().put("closed", closed).toString()
                : "closed " + closed + (closed == 1 ? " session" : " sessions"));
    return ExitCode.OK;
  }

  private List<JsonNode> list() {
    List<JsonNode> sessions = new ArrayList<>();
    String target = "/v1/sessions?limit=1000";
    if (client != null) {
      target += "&client=" + Text.percentEncoded(Text.utf8(client));
    }
    String after = "";
    while (after != null) {
      JsonNode page = access().nodes().sendAny("GET", target + after, timeout()).expectOk().json();
      page.path("sessions").forEach(sessions::add);
      after = page.path("more").asBoolean() ? "&after=" + page.path("next").asText() : null;
    }
    return sessions;
  }

  private static List<String> idsOf(List<JsonNode> sessions) {
    return sessions.stream().map(session -> session.path("session").asText()).toList();
  }

  /** Closes a session; returns whether it was open. */
  private boolean close(String id) {
    String target = "/v1/sessions/" + Text.percentEncoded(Text.utf8(id));
    HttpAnswer answer = access().nodes().sendAny("DELETE", target, timeout());
    return answer.status() != GONE && answer.expectOk() != null;
  }

  private static ObjectNode json(List<JsonNode> sessions) {
    ObjectNode json = JsonOutput.object();
    ArrayNode list = json.putArray("sessions");
    sessions.forEach(list::add);
    return json;
  }

  private static String table(List<JsonNode> sessions) {
    List<List<String>> lines = new ArrayList<>(List.of(HEADINGS));
    for (JsonNode session : sessions) {
      String node = session.path("node").asText("");
      lines.add(
          List.of(
              session.path("session").asText(),
              session.path("client").asText(node.isEmpty() ? "unknown" : "the node itself"),
              node,
              seconds(session.path("ttlMillis")),
              seconds(session.path("idleMillis"))));
    }
    return Table.render(lines);
  }

  private static String seconds(JsonNode millis) {
    return Duration.ofMillis(millis.asLong()).toSeconds() + " s";
  }
}
