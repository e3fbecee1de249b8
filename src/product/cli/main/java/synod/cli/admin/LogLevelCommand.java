package synod.cli.admin;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import synod.admin.http.LogLevelHandler.Levels;
import synod.cli.io.JsonOutput;
import synod.cli.io.Table;
import synod.cli.io.Text;
import synod.cli.io.UsageException;
import synod.cli.remote.NodeAnswers.NodeAnswer;

/** {@code log-level}: changes the log levels of running nodes. */
@Command(
    name = "log-level",
    description = {
      "Show the log levels set on each node, or change a level until the node restarts.",
      "For example: log-level synod.verbose debug logs every request and its steps, as --verbose does, and log-level synod.verbose info ends that."
    },
    exitCodeList = {"0:done on every node", "1:failed on some node", "2:wrong usage"})
public final class LogLevelCommand extends EveryNodeCommand {
  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "LOGGER",
      description = "root, or a prefix of logger names, as in synod or synod.node.")
  private @Nullable String logger;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "LEVEL",
      description = "trace, debug, info, warn, error, or inherit.")
  private @Nullable String level;

  @Override
  public int run() {
    if (logger != null && level == null) {
      throw new UsageException("log-level takes a logger and its level, or nothing");
    }
    List<NodeAnswer<Levels>> answers =
        logger == null || level == null
            ? askAll("GET", "/v1/log-level", null, Levels.class)
            : askAll(
                "PUT",
                "/v1/log-level?logger=%s&level=%s"
                    .formatted(Text.percentEncoded(logger), Text.percentEncoded(level)),
                null,
                Levels.class);
    ObjectNode json = JsonOutput.object();
    List<List<String>> lines = new ArrayList<>(List.of(List.of("NODE", "LOGGER", "LEVEL")));
    for (NodeAnswer<Levels> answer : answers.stream().filter(NodeAnswer::isOk).toList()) {
      String node = answer.node().name();
      json.set(node, answer.json().required("levels"));
      Map<String, String> levels = answer.body().orElseThrow().levels();
      levels.forEach((name, value) -> lines.add(List.of(node, name, value)));
    }
    print(json, Table.render(lines));
    return complain(answers);
  }
}
