package synod.admin.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import synod.access.Reserved;
import synod.access.memory.MemoryBudget;
import synod.access.serving.Readiness;
import synod.access.serving.SharedResources;
import synod.api.http.io.HttpRequest;
import synod.api.http.io.HttpResponse;
import synod.api.http.io.Json;
import synod.api.http.io.Problem;
import synod.api.http.io.RequestOptions;
import synod.api.http.io.RequestTarget;
import synod.node.NodeApi;

/**
 * Serves the health probes and the metrics: {@code /health/live}, {@code /health/ready} and {@code
 * /metrics}.
 */
public final class MonitoringHandler {
  /** Approximate memory needed to hold all metrics both as a string and as bytes. */
  private static final long METRICS_BYTES = 256 << 10;

  private final NodeApi nodeApi;
  private final Metrics metrics;
  private final SharedResources shared;
  private final MemoryBudget budget;
  private final RequestOptions options;
  private final Readiness readiness;

  public MonitoringHandler(
      SharedResources shared, Metrics metrics, MemoryBudget budget, RequestOptions options) {
    this.metrics = metrics;
    this.budget = budget;
    this.options = options;
    nodeApi = shared.nodeApi();
    this.shared = shared;
    readiness = shared.readiness();
  }

  public CompletionStage<HttpResponse> live(HttpRequest request, RequestTarget target) {
    Optional<String> fault = nodeApi.monitor().whyNotLive();
    if (fault.isPresent()) {
      throw new Problem(Problem.Type.NOT_LIVE, fault.get());
    }
    return Json.response(200, Map.of("live", true)).now();
  }

  public CompletionStage<HttpResponse> ready(HttpRequest request, RequestTarget target) {
    return readiness.whyNot().thenApply(MonitoringHandler::readyResponse);
  }

  private static HttpResponse readyResponse(Optional<String> fault) {
    if (fault.isPresent()) {
      throw new Problem(Problem.Type.NOT_READY, fault.get());
    }
    return Json.response(200, Map.of("ready", true));
  }

  public CompletionStage<HttpResponse> metrics(HttpRequest request, RequestTarget target) {
    Duration timeout = options.timeout(request, target);
    return readiness
        .whyNot()
        .thenCompose(
            fault ->
                Reserved.within(
                    budget, request, METRICS_BYTES, timeout, () -> scrape(fault.isEmpty())))
        .thenApply(HttpResponse::of);
  }

  private CompletionStage<HttpResponse> scrape(boolean isReady) {
    return CompletableFuture.supplyAsync(
            () -> metrics.scrape(shared, isReady), nodeApi.threads().blocking())
        .thenApply(
            text -> HttpResponse.create().withEntity(Metrics.CONTENT_TYPE, text.getBytes(UTF_8)));
  }
}
