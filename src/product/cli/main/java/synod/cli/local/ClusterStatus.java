package synod.cli.local;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import synod.cli.io.HttpAnswer;
import synod.cli.io.JsonOutput;
import synod.cli.io.StateNames;
import synod.cli.io.Table;
import synod.http.live.StatusJson;

/** Renders the output of {@code cluster status}: each node's process state and reported status. */
public final class ClusterStatus {
  private static final List<String> HEADINGS =
      List.of("NODE", "PROCESS", "PID", "URL", "STATE", "LEADER", "CHOSEN", "APPLIED", "REVISION");

  private ClusterStatus() {}

  /** Renders a human-readable table, without a trailing line break. */
  public static String table(LocalCluster cluster) {
    List<List<String>> lines = new ArrayList<>(List.of(HEADINGS));
    cluster.nodes().forEach(node -> lines.add(cells(node)));
    return Table.render(lines);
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
          .set(
              "status", reported(node, LocalNode::statusAnswer).map(HttpAnswer::json).orElse(null));
    }
    return json.toPrettyString();
  }

  /** Returns the status that a node reports; empty if the node isn't running or doesn't respond. */
  private static <T> Optional<T> reported(LocalNode node, Function<LocalNode, Optional<T>> status) {
    return node.state() == LocalNode.ProcessState.RUNNING ? status.apply(node) : Optional.empty();
  }

  private static List<String> cells(LocalNode node) {
    OptionalLong pid = node.pid();
    String process = pid.isPresent() ? Long.toString(pid.getAsLong()) : "-";
    List<String> cells =
        new ArrayList<>(List.of(node.name(), node.state().label(), process, node.url()));

    cells.addAll(
        reported(node, LocalNode::status)
            .map(ClusterStatus::cells)
            .orElse(List.of(StateNames.UNREACHABLE, "-", "-", "-", "-")));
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
