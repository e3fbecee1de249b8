package synod.admin.http;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.api.http.io.AdminErrorMapper;
import synod.api.http.io.HttpRequest;
import synod.api.http.io.HttpResponse;
import synod.api.http.io.Json;
import synod.api.http.io.Problem;
import synod.api.http.io.RequestOptions;
import synod.api.http.io.RequestTarget;
import synod.membership.Member;
import synod.node.NodeApi;
import synod.node.admin.LeaderTransfer;
import synod.paxos.Role;

/** Moves leadership to a node: {@code POST /v1/leader}. */
public final class LeaderHandler {

  private final NodeApi nodeApi;
  private final RequestOptions options;

  public LeaderHandler(NodeApi nodeApi, RequestOptions options) {
    this.nodeApi = nodeApi;
    this.options = options;
  }

  /**
   * @param moved false if the node was the leader already
   */
  public record Leader(String leader, long round, boolean moved) {}

  public CompletionStage<HttpResponse> handle(HttpRequest request, RequestTarget target) {
    String node = candidate(target.text("node"));
    Duration timeout = options.timeout(request, target);
    return AdminErrorMapper.of("leadership actor", nodeApi.admin().moveLeader(node, timeout))
        .thenApply(moved -> answer(node, timeout, moved));
  }

  private String candidate(@Nullable String name) {
    if (name == null) {
      throw Problem.invalid("query parameter node is missing: it names the new leader");
    }
    Optional<Member> node = nodeApi.monitor().members().node(name);
    if (node.isEmpty()) {
      throw Problem.invalid(
          "query parameter node: no node is named "
              + name
              + "; nodes that may lead are "
              + nodeApi.monitor().members().nodesWith(Role.PROPOSER).stream()
                  .sorted()
                  .collect(Collectors.joining(", ")));
    }
    if (!node.get().roles().contains(Role.PROPOSER)) {
      throw Problem.invalid("query parameter node: " + name + " runs no proposer and cannot lead");
    }
    return name;
  }

  private HttpResponse answer(String node, Duration timeout, LeaderTransfer moved) {
    return switch (moved.result()) {
      case MOVED -> Json.response(200, new Leader(node, moved.leader().round(), true));
      case LED_ALREADY -> Json.response(200, new Leader(node, moved.leader().round(), false));
      case NO_LEADER ->
          throw new Problem(
              Problem.Type.UNAVAILABLE,
              "this node has no contact with a leader, so leadership cannot be transferred");
      case NOT_IN_TIME ->
          throw new Problem(
              Problem.Type.OUTCOME_UNKNOWN,
              String.format(
                  Locale.ROOT,
                  "%s did not take over within %d ms%s; the last known leader is %s",
                  node,
                  timeout.toMillis(),
                  hint(node),
                  moved.leader().proposer()));
    };
  }

  /** Suggests why a leadership transfer failed. */
  private String hint(String node) {
    return nodeApi.monitor().reachability().up().contains(node) ? "" : ", it cannot be reached";
  }
}
