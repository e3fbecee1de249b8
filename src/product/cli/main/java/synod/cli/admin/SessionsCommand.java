package synod.cli.admin;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.node.ArrayNode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.api.http.kv.SessionHandler;
import synod.cli.http.HttpAnswer;
import synod.cli.io.JsonOutput;
import synod.cli.io.Table;
import synod.cli.io.Text;
import synod.cli.io.UsageException;
import synod.cli.remote.StoreCommand;

/** {@code sessions}: lists and closes client sessions. */
@Command(
    name = "sessions",
    description = {
      "List the open sessions and their clients, or close sessions.",
      "A client whose session is closed can no longer retry its writes. It reports their"
          + " outcome as unknown, and opens a new session."
    },
    exitCodeList = {"0:listed, or closed", "1:failed, or not all were closed", "2:wrong usage"})
public final class SessionsCommand extends StoreCommand {
  private static final List<String> HEADINGS =
      List.of("SESSION", "CLIENT", "NODE", "TTL", "IDLE", "RESULTS");
  private static final int GONE = 410;

  @Parameters(
      arity = "0..*",
      paramLabel = "SESSION",
      description = "Ids of the sessions to close, with --close.")
  private List<String> ids = List.of();

  @Option(
      names = "--client",
      paramLabel = "ADDRESS",
      description = "Select only the sessions of this client.")
  private @Nullable String client;

  @Option(
      names = "--close",
      description = "Close the sessions with the given ids, or all sessions of --client.")
  private boolean close;

  @Override
  public int run() {
    if (close ? ids.isEmpty() == (client == null) : !ids.isEmpty()) {
      throw new UsageException(
          "sessions takes ids only with --close, which needs either ids or --client");
    }
    if (!close) {
      Listing listing = list();
      return print(JsonOutput.object().set("sessions", listing.json()), table(listing.sessions()));
    }
    int closed = 0;
    for (String id : ids.isEmpty() ? list().ids() : ids) {
      closed += close(id) ? 1 : 0;
    }
    return print(
        JsonOutput.object().put("closed", closed), "closed " + Text.count(closed, "session"));
  }

  /**
   * The sessions of all pages.
   *
   * @param json the same sessions as the nodes sent them
   */
  private record Listing(List<SessionHandler.SessionJson> sessions, ArrayNode json) {
    List<String> ids() {
      return sessions.stream().map(SessionHandler.SessionJson::session).toList();
    }
  }

  private Listing list() {
    String target =
        "/v1/sessions?limit=1000"
            + (client == null ? "" : "&client=" + Text.percentEncoded(client));
    Listing all = new Listing(new ArrayList<>(), JsonOutput.object().arrayNode());
    String after = "";
    while (true) {
      HttpAnswer answer = ask("GET", target + after);
      SessionHandler.Page page = answer.expect(SessionHandler.Page.class);
      all.sessions().addAll(page.sessions());
      answer.json().required("sessions").forEach(all.json()::add);
      if (!page.more()) {
        return all;
      }
      after = "&after=" + page.next();
    }
  }

  /** Closes a session; returns whether it was open. */
  private boolean close(String id) {
    String target = "/v1/sessions/" + Text.percentEncoded(id);
    HttpAnswer answer = access().nodes().sendAny("DELETE", target, timeout());
    return answer.status() != GONE && answer.expectOk().isOk();
  }

  private static String table(List<SessionHandler.SessionJson> sessions) {
    List<List<String>> lines = new ArrayList<>(List.of(HEADINGS));
    for (SessionHandler.SessionJson session : sessions) {
      String node = requireNonNullElse(session.node(), "");
      lines.add(
          List.of(
              session.session(),
              requireNonNullElse(session.client(), node.isEmpty() ? "unknown" : "the node itself"),
              node,
              Text.seconds(session.ttlMillis()),
              Text.seconds(session.idleMillis()),
              Long.toString(session.results())));
    }
    return Table.render(lines);
  }
}
