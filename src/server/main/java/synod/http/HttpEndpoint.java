package synod.http;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import synod.http.admin.Metrics;
import synod.node.service.Endpoint;
import synod.node.service.NodeServices;
import synod.node.status.NodeEvent;
import synod.server.SharedResources;

/** A replica's HTTP API and live page. Each replica has its own instance. */
public final class HttpEndpoint implements Endpoint {
  /** The metrics are created before the replica, so that they miss no event. */
  private final Metrics metrics;

  private final Function<SharedResources, CompletionStage<?>> next;

  public HttpEndpoint() {
    this(shared -> CompletableFuture.completedFuture(null));
  }

  /**
   * @param next starts another API that shares resources with the HTTP API, such as {@code
   *     EtcdServer::start}
   */
  public HttpEndpoint(Function<SharedResources, CompletionStage<?>> next) {
    this(new Metrics(), next);
  }

  /** Creates an endpoint with existing metrics, which must not be shared with another endpoint. */
  public HttpEndpoint(Metrics metrics, Function<SharedResources, CompletionStage<?>> next) {
    this.metrics = metrics;
    this.next = next;
  }

  @Override
  public void on(NodeEvent event) {
    metrics.count(event);
  }

  @Override
  public CompletionStage<?> open(NodeServices services) {
    return HttpServer.start(services, metrics)
        .thenCompose(binding -> next.apply(binding.resources()));
  }
}
