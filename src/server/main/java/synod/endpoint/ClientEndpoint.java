package synod.endpoint;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.LoggerFactory;
import synod.etcd.admin.EtcdOptions;
import synod.etcd.messages.PutRequest;
import synod.http.admin.Metrics;
import synod.node.service.Endpoint;
import synod.node.service.NodeServices;
import synod.node.status.NodeEvent;

/** A replica's server for clients. Each replica has its own instance. */
public final class ClientEndpoint implements Endpoint {
  /**
   * The metrics must miss no event, so {@link #on} waits for them. They are normally complete long
   * before the actor system has started.
   */
  private final CompletableFuture<Metrics> metrics = new CompletableFuture<>();

  private final EtcdOptions options;
  private final CompletableFuture<ClientServer> server = new CompletableFuture<>();

  /** Creates an endpoint that listens at the ports in the node's configuration. */
  public ClientEndpoint() {
    this(EtcdOptions.CONFIGURED);
  }

  /**
   * Creates an endpoint, and begins to initialize its libraries on another thread while the caller
   * starts the replica.
   */
  public ClientEndpoint(EtcdOptions options) {
    this.options = options;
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
    return ClientServer.start(services, metrics.join(), options).thenAccept(server::complete);
  }

  /** The server, which exists once the replica has started. */
  public ClientServer server() {
    return server.join();
  }
}
