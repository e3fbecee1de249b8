package synod.api.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Set;
import synod.access.Store;
import synod.access.log.RequestLog;
import synod.access.loop.EventLoop;
import synod.access.serving.SharedResources;
import synod.access.users.Caller;
import synod.api.http.io.Authorization;
import synod.api.http.io.HttpRequest;
import synod.api.http.io.HttpResponse;
import synod.api.http.io.Problem;
import synod.api.http.io.ResponseWriter;
import synod.api.http.kv.BatchHandler;
import synod.net.Exchange;

/**
 * Synod's own HTTP API: the store, sessions, status, events, health, metrics, fault injection and
 * the live page. Confined to the event loop.
 *
 * <p>A request passes through {@link Router} to a handler. {@link Routes} lists all handlers except
 * the one for keys. For a PUT, {@link synod.api.http.kv.KeyHandler} reads the value, and submits it
 * to the {@link Store}. A {@link ResponseWriter} sends the response.
 */
public final class HttpApi {
  /** All HTTP methods. Each resource rejects the methods that it does not support. */
  private static final Set<String> METHODS =
      Set.of("GET", "HEAD", "PUT", "POST", "DELETE", "PATCH", "OPTIONS", "TRACE", "CONNECT");

  private static final Set<String> FOR_OPERATORS =
      Set.of(
          "/health/live",
          "/health/ready",
          "/metrics",
          "/v1/status",
          "/v1/health",
          "/v1/members",
          "/v1/log-level");

  private final EventLoop loop;
  private final Authorization authorization;

  private final Router router;

  public HttpApi(SharedResources shared, Routes routes) {
    loop = shared.loop();
    authorization = new Authorization(shared);
    router = new Router(shared.node(), routes, authorization, shared.traffic());
  }

  public Caller caller(Exchange exchange) {
    return authorization.identify(exchange);
  }

  /** Whether a request is a probe, or inspects the node or its cluster. */
  public static boolean isForOperator(Exchange exchange) {
    return FOR_OPERATORS.contains(exchange.path());
  }

  /**
   * @param isMonitoringPort whether to serve only metrics and probes, without authentication
   */
  public void handle(Exchange exchange, boolean isMonitoringPort) {
    if (!METHODS.contains(exchange.method())) {
      exchange.closeAfterResponse();
      refuse(exchange, loop, 501, "this HTTP method is unknown");
      return;
    }
    if (BatchHandler.mayRenewLeases(exchange)) {
      exchange.scope().setUrgent(true);
    }
    new ResponseWriter(loop, new HttpRequest(exchange))
        .serve(isMonitoringPort ? router::monitor : router::answer);
  }

  /** Answers with a problem that its HTTP status describes fully. */
  public static void refuse(Exchange exchange, EventLoop loop, int status, String detail) {
    if (status != 503) {
      RequestLog.malformed(exchange.sender(), "status " + status);
    }
    HttpResponse response =
        switch (status) {
          case 400 -> Problem.invalid(detail).toResponse();
          case 503 -> new Problem(Problem.Type.OVERLOADED, detail).toResponse();
          default ->
              Problem.plain(status, HttpResponseStatus.valueOf(status).reasonPhrase(), detail);
        };
    new ResponseWriter(loop, new HttpRequest(exchange)).send(response);
  }
}
