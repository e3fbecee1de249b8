package synod.cli.remote;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import synod.admin.status.StatusJson;
import synod.admin.status.StatusJson.NodeJson;
import synod.cli.remote.NodeAnswers.NodeAnswer;
import synod.client.exception.RefusedException;
import synod.model.Reason;

/**
 * Finds the current members, for commands that address all nodes. The cluster file may predate a
 * membership change or be the built-in default, so the nodes that it lists are queried for the
 * current members. An address that only the cluster has named is used only if the same cluster
 * answers there, because an address such as {@code localhost} may lead elsewhere from this machine.
 */
public final class CurrentMembers {
  /**
   * Timeout of the membership query. It is short, so that one hung node does not delay the command.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private CurrentMembers() {}

  /**
   * A node that a command addresses.
   *
   * @param problem why the command must send nothing to the address
   */
  public record Target(HttpAddress address, Optional<String> problem) {}

  /**
   * Returns the nodes that the user selected, or all members by default.
   *
   * @param timeout how long to wait for a member whose address must be confirmed
   */
  public static List<Target> targets(ClusterAccess access, Duration timeout) {
    List<HttpAddress> given = access.nodes().addresses();
    if (!access.isWholeCluster()) {
      return given.stream().map(node -> new Target(node, Optional.empty())).toList();
    }
    List<NodeAnswer<StatusJson>> listed = ask(access, given, TIMEOUT);
    AnsweringClusters clusters = new AnsweringClusters(listed);
    List<Target> targets = new ArrayList<>();
    for (NodeAnswer<StatusJson> member : members(access, listed, timeout)) {
      HttpAddress node = member.node();
      if (clusters.isForeign(member)) {
        targets.add(new Target(node, Optional.of(notOfCluster(node))));
      } else {
        targets.add(
            new Target(
                node,
                given.contains(node) ? Optional.empty() : Optional.ofNullable(member.problem())));
      }
    }
    return targets;
  }

  /**
   * Returns the selected nodes without those that may be of another cluster, for a command whose
   * requests must all reach the same cluster.
   *
   * @param say receives a warning if the nodes belong to several clusters
   * @throws RefusedException if the nodes belong to several clusters that serve
   */
  public static HttpNodes ofOneCluster(ClusterAccess access, Consumer<String> say) {
    HttpNodes nodes = access.nodes();
    if (nodes.addresses().size() == 1) {
      return nodes;
    }
    List<NodeAnswer<StatusJson>> listed = ask(access, nodes.addresses(), TIMEOUT);
    AnsweringClusters clusters = new AnsweringClusters(listed);
    if (clusters.areRivals()) {
      throw new RefusedException(
          Reason.INVALID,
          "the nodes belong to "
              + clusters.describe()
              + ". Name the nodes of one cluster with --http");
    } else if (listed.stream().noneMatch(NodeAnswer::isOk)) {
      return nodes;
    }
    // A node that has had no leader since its start withholds its status, and so its cluster's ID.
    List<HttpAddress> own =
        listed.stream()
            .filter(answer -> !clusters.isForeign(answer) && answer.refusal() != Reason.UNAVAILABLE)
            .map(NodeAnswer::node)
            .toList();
    if (clusters.areSeveral()) {
      say.accept(
          "the nodes belong to %s. This command uses only %s."
              .formatted(clusters.describe(), HttpAddress.names(own)));
    }
    return nodes.at(own);
  }

  /**
   * Fetches the status of each node that {@link #targets} returns. The result also has the listed
   * nodes that run, but wait outside that cluster or belong to another one. Otherwise, a file with
   * one address of another cluster would show only that cluster, and hide the mistake.
   */
  public static List<NodeAnswer<StatusJson>> statuses(ClusterAccess access, Duration timeout) {
    List<NodeAnswer<StatusJson>> listed = ask(access, access.nodes().addresses(), timeout);
    List<NodeAnswer<StatusJson>> members = members(access, listed, timeout);
    List<NodeAnswer<StatusJson>> all = new ArrayList<>(members);
    AnsweringClusters clusters = new AnsweringClusters(listed);
    for (NodeAnswer<StatusJson> answer : listed) {
      HttpAddress node = answer.node();
      if (members.stream().anyMatch(member -> member.node().url().equals(node.url()))) {
        continue;
      }
      if (clusters.isForeign(answer)) {
        all.add(answer);
      } else if (answer.refusal() == Reason.UNAVAILABLE) {
        // A member may have the same name.
        HttpAddress named =
            new HttpAddress(
                node.name() + "@" + node.host(), node.host(), node.port(), node.tls(), true);
        all.add(
            new NodeAnswer<>(
                named,
                answer.body(),
                answer.json(),
                "is listed in the cluster file, but the members above do not include it. "
                    + answer.problem(),
                answer.refusal()));
      }
    }
    return all;
  }

  private static List<NodeAnswer<StatusJson>> members(
      ClusterAccess access, List<NodeAnswer<StatusJson>> answers, Duration timeout) {
    AnsweringClusters clusters = new AnsweringClusters(answers);
    Optional<StatusJson> latest =
        answers.stream()
            .filter(answer -> !clusters.isForeign(answer))
            .flatMap(answer -> answer.body().stream())
            .filter(status -> !status.config().nodes().isEmpty())
            .max(Comparator.comparingLong(status -> status.config().epoch()));
    if (latest.isEmpty() || !access.isWholeCluster()) {
      return answers;
    }
    boolean tls = answers.get(0).node().tls();
    List<NodeAnswer<StatusJson>> reachable = new ArrayList<>();
    for (NodeJson member : latest.get().config().nodes()) {
      HttpAddress at =
          new HttpAddress(member.name(), member.host(), member.clientPort(), tls, true);
      reachable.add(
          answers.stream()
              .filter(answer -> answer.node().name().equals(at.name()))
              .filter(
                  answer ->
                      (answer.isOk() && !clusters.isForeign(answer))
                          || answer.node().url().equals(at.url()))
              .findFirst()
              .orElseGet(() -> confirm(access, at, latest.get().cluster(), timeout)));
    }
    return reachable;
  }

  private static NodeAnswer<StatusJson> confirm(
      ClusterAccess access, HttpAddress at, StatusJson.Cluster own, Duration timeout) {
    NodeAnswer<StatusJson> answer = ask(access, List.of(at), timeout).get(0);
    if (answer
        .body()
        .filter(status -> !Objects.equals(status.cluster().id(), own.id()))
        .isEmpty()) {
      return answer;
    }
    return new NodeAnswer<>(at, notOfCluster(at));
  }

  private static String notOfCluster(HttpAddress at) {
    return "the node at %s belongs to another cluster, or has not joined yet. Name the member's address with --http"
        .formatted(at.url());
  }

  private static List<NodeAnswer<StatusJson>> ask(
      ClusterAccess access, List<HttpAddress> nodes, Duration timeout) {
    return NodeAnswers.ask(
        access.nodes(), nodes, timeout, "GET", "/v1/status", null, StatusJson.class);
  }
}
