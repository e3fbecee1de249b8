package synod.admin.http;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import synod.admin.http.ChaosRequest.Action;
import synod.admin.http.ChaosRequest.Kill;
import synod.admin.http.ChaosRequest.Restart;
import synod.admin.http.ChaosRequest.Schedule;
import synod.api.http.io.Bodies;
import synod.api.http.io.HttpRequest;
import synod.api.http.io.HttpResponse;
import synod.api.http.io.Json;
import synod.api.http.io.Problem;
import synod.api.http.io.RequestTarget;
import synod.node.NodeApi;
import synod.platform.concurrent.Timers;

/**
 * Handles {@code /v1/chaos}, which controls the chaos scheduler of this node or forwards the
 * request to another node. The target node's configuration determines whether the request is
 * accepted.
 */
public final class ChaosHandler {
  private static final Duration REMOTE_TIMEOUT = Duration.ofSeconds(4);

  private final NodeApi nodeApi;
  private final Bodies bodies;

  public ChaosHandler(NodeApi nodeApi, Bodies bodies) {
    this.nodeApi = nodeApi;
    this.bodies = bodies;
  }

  public CompletionStage<HttpResponse> get(HttpRequest request, RequestTarget target) {
    return execute(target, new ChaosRequest(Action.DESCRIBE, null, null, null));
  }

  public CompletionStage<HttpResponse> configure(HttpRequest request, RequestTarget target) {
    return bodies.readJson(
        request,
        Schedule.class,
        schedule -> execute(target, new ChaosRequest(Action.CONFIGURE, schedule, null, null)));
  }

  public CompletionStage<HttpResponse> kill(HttpRequest request, RequestTarget target) {
    return bodies.readJson(
        request,
        Kill.class,
        kill -> execute(target, new ChaosRequest(Action.KILL, null, kill, null)));
  }

  public CompletionStage<HttpResponse> restart(HttpRequest request, RequestTarget target) {
    return bodies.readJson(
        request,
        Restart.class,
        restart -> execute(target, new ChaosRequest(Action.RESTART, null, null, restart)));
  }

  /** Executes the chaos command on this node, or on the node that the request names. */
  private CompletionStage<HttpResponse> execute(RequestTarget target, ChaosRequest chaosRequest) {
    String node = target.text("node");
    if (node == null || node.equals(nodeApi.config().self().name())) {
      return new LocalChaos(nodeApi)
          .execute(chaosRequest)
          .thenApply(body -> Json.response(200, body));
    }
    if (nodeApi.monitor().members().node(node).isEmpty()) {
      throw Problem.invalid("query parameter node: no node is named " + node);
    }
    return Timers.orTimeout(
            nodeApi.admin().askLiveView(node, Json.bytes(chaosRequest)), REMOTE_TIMEOUT)
        .handle(
            (bytes, failure) -> {
              if (failure != null) {
                // A node that is only frozen carries the order out when it resumes.
                Problem.Type type =
                    chaosRequest.action() == Action.DESCRIBE
                        ? Problem.Type.UNAVAILABLE
                        : Problem.Type.OUTCOME_UNKNOWN;
                throw new Problem(type, node + " did not answer in time");
              }
              ChaosRequest.RelayedResult answer =
                  Json.parse(bytes, ChaosRequest.RelayedResult.class);
              if (answer.problem() != null) {
                throw new Problem(answer.problem(), requireNonNull(answer.detail()));
              }
              return Json.response(200, requireNonNull(answer.result()));
            });
  }
}
