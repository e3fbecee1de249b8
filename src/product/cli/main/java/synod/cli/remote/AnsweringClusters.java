package synod.cli.remote;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import synod.admin.status.StatusJson;
import synod.cli.remote.NodeAnswers.NodeAnswer;
import synod.membership.MemberState;

/**
 * Groups the statuses of nodes by their cluster's ID, so that a command never mixes two clusters.
 * For example, a member that returns after a recovery still belongs to the replaced cluster. The
 * command uses the <i>main</i> cluster, which is the one that serves, or else has the most nodes.
 */
public final class AnsweringClusters {
  public static final String ADVICE =
      "Keep the data of each, and see \"Nodes of two clusters\" in docs/operate/recovery.md.";

  private static final Comparator<List<StatusJson>> BY_RELEVANCE =
      Comparator.comparing(AnsweringClusters::serves)
          .thenComparingLong(nodes -> nodes.stream().filter(node -> !isFenced(node)).count());

  private final Map<String, List<StatusJson>> byId = new LinkedHashMap<>();
  private final Optional<String> main;

  public AnsweringClusters(List<NodeAnswer<StatusJson>> answers) {
    for (NodeAnswer<StatusJson> answer : answers) {
      clusterOf(answer)
          .ifPresent(
              id ->
                  byId.computeIfAbsent(id, any -> new ArrayList<>())
                      .add(answer.body().orElseThrow()));
    }
    main =
        byId.entrySet().stream()
            .max(Map.Entry.comparingByValue(BY_RELEVANCE))
            .map(Map.Entry::getKey);
  }

  public boolean areSeveral() {
    return byId.size() > 1;
  }

  /** Whether more than one cluster serves, so that only the user knows which one is meant. */
  boolean areRivals() {
    return byId.values().stream().filter(AnsweringClusters::serves).count() > 1;
  }

  /** Whether a node has said that it belongs to another cluster than the main one. */
  public boolean isForeign(NodeAnswer<StatusJson> answer) {
    return clusterOf(answer).isPresent() && !clusterOf(answer).equals(main);
  }

  /** Names the clusters, as in "different clusters: ID (n1, n2) and ID (n3)". */
  public String describe() {
    return byId.entrySet().stream()
        .map(each -> each.getKey() + " (" + names(each.getValue()) + ")")
        .collect(Collectors.joining(" and ", "different clusters: ", ""));
  }

  public static boolean isFenced(StatusJson status) {
    return status.cluster().is(MemberState.Kind.FENCED);
  }

  private static Optional<String> clusterOf(NodeAnswer<StatusJson> answer) {
    return answer.body().map(status -> status.cluster().id());
  }

  private static boolean serves(List<StatusJson> nodes) {
    return nodes.stream().anyMatch(StatusJson::ready);
  }

  private static String names(List<StatusJson> nodes) {
    return nodes.stream().map(StatusJson::node).collect(Collectors.joining(", "));
  }
}
