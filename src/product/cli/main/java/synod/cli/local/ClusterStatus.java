package synod.cli.local;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import synod.admin.status.StatusJson;
import synod.cli.http.HttpAnswer;
import synod.cli.io.JsonOutput;
import synod.cli.io.ProgramName;
import synod.cli.io.StateNames;
import synod.cli.io.Table;
import synod.cli.io.WordWrap;

/** Renders the output of {@code cluster status}: each node's process state and reported status. */
public final class ClusterStatus {
  private static final List<String> HEADINGS =
      List.of("NODE", "PROCESS", "PID", "URL", "STATE", "LEADER", "CHOSEN", "APPLIED", "REVISION");

  private ClusterStatus() {}

  /** Renders a table and what the running nodes wait for, without a trailing line break. */
  public static String table(LocalCluster cluster) {
    List<List<String>> rows = new ArrayList<>(List.of(HEADINGS));
    Map<String, List<String>> details = new LinkedHashMap<>();
    for (LocalNode node : cluster.nodes()) {
      LocalNode.ProcessState process = node.state();
      boolean runs = process == LocalNode.ProcessState.RUNNING;
      Optional<StatusJson> status = runs ? node.status() : Optional.empty();
      rows.add(cells(node, process, status));
      if (status.isPresent()) {
        details.put(node.name(), Stream.ofNullable(status.get().notReady()).toList());
      } else if (runs) {
        details.put(node.name(), List.of(node.whyNotReady().orElse("has only just answered")));
      }
    }
    List<String> lines = new ArrayList<>(List.of(render(rows)));
    lines.addAll(StateNames.explanations(details));
    return WordWrap.fit(ProgramName.CURRENT.adapt(String.join(System.lineSeparator(), lines)));
  }

  /** A terminal that is too narrow gets one table of the processes, and one of their statuses. */
  private static String render(List<List<String>> rows) {
    String whole = Table.render(rows);
    if (WordWrap.fit(whole).equals(whole)) {
      return whole;
    }
    int state = HEADINGS.indexOf("STATE");
    List<List<String>> processes = new ArrayList<>();
    List<List<String>> statuses = new ArrayList<>();
    for (List<String> row : rows) {
      processes.add(row.subList(0, state));
      statuses.add(Stream.concat(Stream.of(row.get(0)), row.stream().skip(state)).toList());
    }
    return "%s%n%n%s".formatted(Table.render(processes), Table.render(statuses));
  }

  /** Renders one JSON object that includes each node's reported status. */
  public static String json(LocalCluster cluster) {
    ObjectNode json = JsonOutput.object().put("directory", cluster.directory().toString());
    ArrayNode nodes = json.putArray("nodes");
    for (LocalNode node : cluster.nodes()) {
      OptionalLong pid = node.pid();
      nodes
          .addObject()
          .put("name", node.name())
          .put("state", node.state().label())
          .put("pid", pid.isPresent() ? (Long) pid.getAsLong() : null)
          .put("url", node.url())
          .put("peerPort", node.config().peerPort())
          .put("clientPort", node.config().clientPort())
          .put("log", node.log().toString())
          .put("data", node.dataDirectory().toString())
          .set("status", reported(node).map(HttpAnswer::json).orElse(null));
    }
    return json.toPrettyString();
  }

  /** Returns the status that a node reports; empty if the node isn't running or doesn't respond. */
  private static Optional<HttpAnswer> reported(LocalNode node) {
    return node.state() == LocalNode.ProcessState.RUNNING ? node.statusAnswer() : Optional.empty();
  }

  private static List<String> cells(
      LocalNode node, LocalNode.ProcessState process, Optional<StatusJson> status) {
    OptionalLong pid = node.pid();
    String id = pid.isPresent() ? Long.toString(pid.getAsLong()) : "-";
    List<String> cells = new ArrayList<>(List.of(node.name(), process.label(), id, node.url()));
    String silent =
        process == LocalNode.ProcessState.RUNNING ? StateNames.NOT_READY : StateNames.UNREACHABLE;
    cells.addAll(status.map(ClusterStatus::cells).orElse(List.of(silent, "-", "-", "-", "-")));
    return cells;
  }

  private static List<String> cells(StatusJson status) {
    return List.of(
        StateNames.of(status) + (status.overQuota().isEmpty() ? "" : ", refuses puts"),
        StateNames.leader(status),
        Long.toString(status.slots().chosen()),
        Long.toString(status.slots().applied()),
        Long.toString(status.revision()));
  }
}
