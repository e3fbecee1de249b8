package synod.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import synod.access.UnservedException;
import synod.access.log.RequestLog;
import synod.access.log.SlowRequests;
import synod.access.metrics.ClientTraffic;
import synod.access.metrics.HttpResource;
import synod.access.read.ViewLostException;
import synod.access.serving.ServingNode;
import synod.access.users.Requirement;
import synod.api.http.io.Authorization;
import synod.api.http.io.Conditions;
import synod.api.http.io.HttpErrorMapper;
import synod.api.http.io.HttpRequest;
import synod.api.http.io.HttpResponse;
import synod.api.http.io.PercentEncoding;
import synod.api.http.io.Problem;
import synod.api.http.io.RequestTarget;
import synod.api.http.kv.KeyHandler;
import synod.api.http.kv.LoginHandler;
import synod.logging.Log;
import synod.model.KeyRange;
import synod.platform.concurrent.Causes;
import synod.store.NotPermittedException;
import synod.store.log.Descriptions;

/**
 * Checks a request's permissions and passes it to the handler that {@link Routes} lists for it.
 * Turns failures into problem responses, and records the latency of every request. Must be called
 * on the event loop.
 */
final class Router {
  private static final Log LOG = Log.of(Router.class);
  private static final Set<String> MONITORING = Set.of("/metrics", "/health/live", "/health/ready");

  private final ServingNode node;
  private final Routes routes;
  private final Authorization authorization;
  private final ClientTraffic traffic;

  Router(ServingNode node, Routes routes, Authorization authorization, ClientTraffic traffic) {
    this.node = node;
    this.routes = routes;
    this.authorization = authorization;
    this.traffic = traffic;
  }

  /** Handles a request. The returned stage never fails. */
  CompletionStage<HttpResponse> answer(HttpRequest request) {
    return answer(request, this::route);
  }

  /**
   * Like {@link #answer}, for a port that serves only metrics and health probes, without
   * authentication.
   */
  CompletionStage<HttpResponse> monitor(HttpRequest request) {
    return answer(request, this::routeMonitoring);
  }

  private CompletionStage<HttpResponse> answer(
      HttpRequest request, Function<HttpRequest, CompletionStage<HttpResponse>> router) {
    long start = System.nanoTime();
    boolean isLogged = RequestLog.isOn() && isLogged(request) && request.caller().isAuthenticated();
    if (isLogged) {
      RequestLog.received(node.name(), describe(request), client(request));
    }
    CompletionStage<HttpResponse> response;
    try {
      response = router.apply(request);
    } catch (RuntimeException e) {
      response = CompletableFuture.failedFuture(e);
    }
    return response
        .exceptionally(failure -> failed(request, failure))
        .thenApply(
            answer -> {
              if (isLogged) {
                String slot = answer.headers().get("Synod-Slot");
                String status =
                    HttpResponse.describe(answer.status())
                        + (slot == null ? "" : " for slot " + slot);
                RequestLog.answered(
                    node.name(), describe(request), status, System.nanoTime() - start);
              }
              return instrumented(request, answer, start);
            });
  }

  /** Probes, the page and sessions stay out of the log, and a batch logs its operations itself. */
  private boolean isLogged(HttpRequest request) {
    String path = RequestTarget.path(request);
    return switch (HttpResource.of(path)) {
      case KEY, LIST -> true;
      case BATCH, SESSION -> !routes.has(path);
      case OTHER -> !request.isRead() || path.equals("/v1/snapshot") || !routes.has(path);
    };
  }

  /** Of the query, only the prefix is shown, because a client may have put a secret there. */
  private static String describe(HttpRequest request) {
    String path = RequestTarget.path(request);
    if (path.equals(KeyHandler.PREFIX + Descriptions.CHECK_KEY)
        && Conditions.tag(Descriptions.CHECK_CONDITION.revision())
            .equals(request.header("If-Match"))) {
      return "a launcher's check that puts reach the log";
    }
    String method = Descriptions.key(request.method().getBytes(UTF_8));
    String plain = method + " " + Descriptions.key(path.getBytes(UTF_8));
    try {
      if (!path.startsWith(KeyHandler.PREFIX)) {
        RequestTarget target = RequestTarget.of(request, "");
        return target.has("prefix")
            ? plain + " of " + Descriptions.keys(KeyRange.withPrefix(target.bytes("prefix")))
            : plain;
      }
      byte[] key = PercentEncoding.decodePath(path.substring(KeyHandler.PREFIX.length()));
      long length = request.exchange().contentLength();
      return method.equals("PUT") && length >= 0
          ? Descriptions.put(key, length)
          : method + " " + Descriptions.key(key);
    } catch (Problem malformed) {
      return plain;
    }
  }

  private static String client(HttpRequest request) {
    return RequestLog.client(request.exchange().sender(), "HTTP", request.principal());
  }

  private CompletionStage<HttpResponse> route(HttpRequest request) {
    RequestTarget.check(request);
    String path = RequestTarget.path(request);
    if (path.startsWith(KeyHandler.PREFIX)) {
      authorization.require(
          request.isRead() ? Requirement.READ_KEYS : Requirement.WRITE_KEYS, request);
      Conditions.only(request, request.isRead() ? Set.of() : Conditions.OF_WRITE);
      return routes.keys().handle(request, RequestTarget.of(request, ""));
    }
    Routes.Match match = routes.find(request.method(), path);
    Routes.Route route = match.route();
    authorization.require(route.needed(), request);
    Conditions.only(request, route.conditions());
    RequestTarget target = RequestTarget.of(request, match.wildcard()).only(route.parameters());
    return routes
        .call(route, request, target)
        .thenApply(
            response -> response.guardedBy(() -> request.caller().mayContinue(route.needed())));
  }

  private CompletionStage<HttpResponse> routeMonitoring(HttpRequest request) {
    String path = RequestTarget.path(request);
    if (!request.isRead() || !MONITORING.contains(path)) {
      throw new Problem(
          Problem.Type.NOT_FOUND,
          "this port serves only GET /metrics, /livez, /readyz and /health");
    }
    Routes.Match match = routes.find(request.method(), path);
    Conditions.only(request, match.route().conditions());
    return routes.call(match.route(), request, RequestTarget.of(request, match.wildcard()));
  }

  private HttpResponse instrumented(HttpRequest request, HttpResponse response, long start) {
    long nanos = System.nanoTime() - start;
    HttpResource resource = HttpResource.of(RequestTarget.path(request));
    traffic.httpAnswered(resource, request.method(), response.status(), nanos);
    if (resource.isOperation()) {
      traffic.answered(nanos, 1);
      SlowRequests.record(nanos, request::principal, request.client(), () -> describe(request));
    }
    response.addHeader("Synod-Node", node.name());

    // If the node is stopping, make the client connect to another node for its next request.
    return node.isStopping() ? response.addHeader("Connection", "close") : response;
  }

  /**
   * Converts a failure to a response. For an internal error, the client gets only an ID that
   * identifies the details in the log.
   */
  private HttpResponse failed(HttpRequest request, Throwable failure) {
    Throwable cause = Causes.unwrap(failure);
    if (cause instanceof NotPermittedException refusal) {
      cause = Authorization.notPermitted(refusal);
    }
    if (cause instanceof UnservedException unserved) {
      cause = HttpErrorMapper.of(unserved.outcome());
    }
    if (cause instanceof ViewLostException lost) {
      cause = new Problem(Problem.Type.UNAVAILABLE, lost.getMessage());
    }
    if (cause instanceof Problem problem) {
      if (problem.type() == Problem.Type.INVALID_REQUEST) {
        RequestLog.malformed(request.exchange().sender(), "status 400");
      }
      boolean isRefusal =
          problem.type() == Problem.Type.UNAUTHORIZED || problem.type() == Problem.Type.FORBIDDEN;
      // Failed logins have already been recorded in the audit log.
      if (isRefusal && !RequestTarget.path(request).equals(LoginHandler.PATH)) {
        authorization.refused(request, problem.getMessage());
      }
      Optional<String> why = node.whyNotReady();
      return problem.type() == Problem.Type.OUTCOME_UNKNOWN && why.isPresent()
          ? new Problem(problem.type(), problem.getMessage() + ": " + why.get()).toResponse()
          : problem.toResponse();
    }
    String id = UUID.randomUUID().toString();
    LOG.error(
        "request failed, error id {}: its client gets 500, and a write may or may not be applied",
        id,
        cause);
    return new Problem(Problem.Type.INTERNAL, "an error was logged under this id: " + id)
        .with("errorId", id)
        .toResponse();
  }
}
