package synod.http;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.LoggerFactory;
import synod.etcd.messages.PutRequest;
import synod.http.admin.Metrics;
import synod.node.service.Endpoint;
import synod.node.service.NodeServices;
import synod.node.status.NodeEvent;
import synod.server.SharedResources;

/** A replica's HTTP API and live page. Each replica has its own instance. */
public final class HttpEndpoint implements Endpoint {
  /**
   * The metrics must miss no event, so {@link #on} waits for them. They are normally complete long
   * before the actor system has started.
   */
  private final CompletableFuture<Metrics> metrics = new CompletableFuture<>();

  private final Function<SharedResources, CompletionStage<?>> next;

  public HttpEndpoint() {
    this(shared -> CompletableFuture.completedFuture(null));
  }

  /**
   * Creates an endpoint, and begins to initialize its libraries on another thread while the caller
   * starts the replica.
   *
   * @param next starts another API that shares resources with the HTTP API, such as {@code
   *     EtcdServer::start}
   */
  public HttpEndpoint(Function<SharedResources, CompletionStage<?>> next) {
    this.next = next;
    // SLF4J gives placeholder loggers to other threads while one thread initializes it.
    LoggerFactory.getILoggerFactory();
    // Unlike a thread of the common pool, a new thread inherits the context class loader.
    new Thread(this::prepare, "synod-prepare").start();
  }

  /**
   * Initializes only libraries that the replica itself does not use, because two threads that
   * initialize the same classes in different orders can deadlock.
   */
  private void prepare() {
    metrics.completeAsync(Metrics::new, Runnable::run);
    PutRequest.getDescriptor();
  }

  @Override
  public void on(NodeEvent event) {
    metrics.join().count(event);
  }

  @Override
  public CompletionStage<?> open(NodeServices services) {
    return HttpServer.start(services, metrics.join())
        .thenCompose(binding -> next.apply(binding.resources()));
  }
}
