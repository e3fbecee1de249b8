package synod.cli.remote;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import synod.cli.remote.NodeAnswers.NodeAnswer;
import synod.http.live.StatusJson;
import synod.http.live.StatusJson.NodeJson;

/**
 * Finds the current members, for commands that address all nodes. The cluster file may predate a
 * membership change or be the built-in default, so the nodes that it lists are queried for the
 * current members.
 */
public final class PresentMembers {
  /**
   * Timeout of the membership query. It is short, so that one hung node does not delay the command.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private PresentMembers() {}

  /** Returns the addresses of the nodes that the user selected, or of all members by default. */
  public static List<HttpAddress> addresses(ClusterAccess access) {
    return access.isWholeCluster()
        ? statuses(access, TIMEOUT).stream().map(NodeAnswer::node).toList()
        : access.nodes().addresses();
  }

  /** Fetches the status of each node that {@link #addresses} returns. */
  public static List<NodeAnswer<StatusJson>> statuses(ClusterAccess access, Duration timeout) {
    List<NodeAnswer<StatusJson>> answers = ask(access, access.nodes().addresses(), timeout);
    Optional<StatusJson.Config> latest =
        answers.stream()
            .flatMap(answer -> answer.body().stream())
            .map(StatusJson::config)
            .filter(config -> !config.nodes().isEmpty())
            .max(Comparator.comparingLong(StatusJson.Config::epoch));
    if (latest.isEmpty() || !access.isWholeCluster()) {
      return answers;
    }
    boolean tls = answers.get(0).node().tls();
    List<NodeAnswer<StatusJson>> present = new ArrayList<>();
    for (NodeJson member : latest.get().nodes()) {
      HttpAddress at =
          new HttpAddress(member.name(), member.host(), member.clientPort(), tls, true);
      present.add(
          answers.stream()
              .filter(answer -> answer.node().name().equals(at.name()))
              .filter(answer -> answer.isOk() || answer.node().url().equals(at.url()))
              .findFirst()
              .orElseGet(() -> ask(access, List.of(at), timeout).get(0)));
    }
    return present;
  }

  private static List<NodeAnswer<StatusJson>> ask(
      ClusterAccess access, List<HttpAddress> nodes, Duration timeout) {
    return NodeAnswers.ask(
        access.nodes(), nodes, timeout, "GET", "/v1/status", null, StatusJson.class);
  }
}
