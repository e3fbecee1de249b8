package synod.server;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import synod.admin.etcd.EtcdOptions;
import synod.admin.http.Metrics;
import synod.api.http.io.Json;
import synod.etcd.messages.PutRequest;
import synod.node.Endpoint;
import synod.node.NodeApi;
import synod.node.health.NodeEvent;

/** A replica's server for clients. Each replica has its own instance. */
public final class ClientEndpoint implements Endpoint {
  private final Metrics metrics = new Metrics();
  private final EtcdOptions options;
  private final CompletableFuture<ClientServer> server = new CompletableFuture<>();

  /** Jackson takes half a second to start, which must not happen on an event loop. */
  private final CompletableFuture<?> json =
      CompletableFuture.supplyAsync(Json::mapper, task -> new Thread(task, "synod-json").start());

  /** Creates an endpoint that listens at the ports in the node's configuration. */
  public ClientEndpoint() {
    this(EtcdOptions.CONFIGURED);
  }

  /**
   * Creates an endpoint. The first gRPC request needs protobuf's descriptors, so another thread
   * builds them while the caller starts the replica.
   */
  public ClientEndpoint(EtcdOptions options) {
    this.options = options;
    // Two threads that initialize the same classes can deadlock, but the replica does not use
    // these.
    new Thread(() -> PutRequest.getDescriptor(), "synod-prepare").start();
  }

  @Override
  public void on(NodeEvent event) {
    metrics.count(event);
  }

  @Override
  public CompletionStage<?> open(NodeApi nodeApi) {
    json.join();
    return ClientServer.start(nodeApi, metrics, options).thenAccept(server::complete);
  }

  /** The server, which exists once the replica has started. */
  public ClientServer server() {
    return server.join();
  }
}
