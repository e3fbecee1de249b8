package synod.http;

import io.vertx.core.http.HttpServerOptions;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import synod.concurrent.Causes;
import synod.http.admin.Metrics;
import synod.http.admin.RemoteChaos;
import synod.http.io.Bodies;
import synod.http.live.ClusterView;
import synod.http.live.RecentSlots;
import synod.node.config.Hosts;
import synod.node.config.NodeConfig;
import synod.node.service.ClientGateway;
import synod.node.service.LocalGateway;
import synod.node.service.NodeServices;
import synod.server.Authenticator;
import synod.server.EventLoop;
import synod.server.MemoryBudgets;
import synod.server.RequestMemory;
import synod.server.ServerSetup;
import synod.server.SharedResources;
import synod.server.TlsGuard;

/**
 * A node's HTTP API: the store, sessions, status, events, health, metrics and chaos. It reaches the
 * node's actors only through {@link NodeServices}. No request can bring the node down.
 */
public final class HttpServer {

  /** Timeout for receiving a request body. */
  private static final Duration BODY_WITHIN = Duration.ofSeconds(30);

  /** The bodies of open requests may use the heap size divided by this number. */
  private static final int BODIES_SHARE = 10;

  private HttpServer() {}

  /**
   * Binds the node's host and HTTP port, and serves until the actor system terminates. Thread-safe.
   *
   * @param metrics must have received the node's events from the start; closed with the server
   * @return fails with a {@link BindException} that names the host, port and node if the port can't
   *     be bound
   */
  public static CompletionStage<ServerBinding> start(NodeServices services, Metrics metrics) {
    return start(services, metrics, Runtime.getRuntime().maxMemory());
  }

  /**
   * @param heap the heap size in bytes, from which the memory limits are derived
   */
  static CompletionStage<ServerBinding> start(NodeServices services, Metrics metrics, long heap) {
    NodeConfig.Node self = services.config().listening();
    InetSocketAddress address = new InetSocketAddress(self.host(), self.httpPort());
    try {
      // If all clients share one port, the etcd server listens on it.
      if (!self.hasOnePort()) {
        tryPort(address);
      }
    } catch (IOException e) {
      return CompletableFuture.failedFuture(unbound(self, e));
    }
    EventLoop loop = new EventLoop();
    LocalGateway gateway = new LocalGateway(services, loop, loop::next);
    metrics.show(services);
    RequestMemory requests = new RequestMemory(heap / BODIES_SHARE);
    Bodies bodies = new Bodies(loop, requests, BODY_WITHIN);
    MemoryBudgets budgets = MemoryBudgets.of(loop, heap);
    RecentSlots recent = new RecentSlots(services.events());
    RemoteChaos remoteChaos = new RemoteChaos(services.config());
    ClusterView view = new ClusterView(services, remoteChaos::receive);
    ClientGateway clients = new ClientGateway(gateway, services.status());
    Authenticator authenticator = new Authenticator(services, loop::next, metrics.audit(loop));
    Routes routes =
        new Routes(
            services,
            gateway,
            clients,
            authenticator,
            budgets,
            bodies,
            metrics,
            recent,
            remoteChaos,
            view);
    Runnable close =
        () -> {
          gateway.close();
          metrics.close();
          recent.close();
          view.close();
          loop.close();
        };
    Connections connections = new Connections(loop, routes);
    io.vertx.core.http.HttpServer server =
        TlsGuard.server(
                loop,
                options(services),
                services.config().security().clientTls(),
                connections::request)
            .connectionHandler(connections::opened)
            .invalidRequestHandler(connections::invalid);
    CompletionStage<Integer> listening =
        self.hasOnePort()
            ? CompletableFuture.completedFuture(self.httpPort())
            : loop.listen(server, address);
    return listening.handle(
        (port, failure) -> {
          if (failure != null) {
            close.run();
            throw new CompletionException(unbound(self, failure));
          }
          ServerSetup.stopWith(services.system(), server, "HTTP", connections::endStreams);
          services.system().getWhenTerminated().thenRun(close);
          return new ServerBinding(
              new InetSocketAddress(address.getAddress(), port),
              new SharedResources(
                  services,
                  loop,
                  clients,
                  authenticator,
                  requests,
                  budgets.answers(),
                  wire -> connections.requestElsewhere(wire, false),
                  wire -> connections.requestElsewhere(wire, true)));
        });
  }

  private static HttpServerOptions options(NodeServices services) {
    Duration longestRequest = services.config().timing().requestTimeoutMax();
    return ServerSetup.options().setIdleTimeout((int) longestRequest.plusSeconds(30).toSeconds());
  }

  /**
   * Detects a port in use early, for a clear error: a second node on the same port is a common
   * mistake.
   */
  private static void tryPort(InetSocketAddress address) throws IOException {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(address);
    }
  }

  private static BindException unbound(NodeConfig.Node self, Throwable failure) {

    BindException unbound =
        new BindException(
            "node "
                + self.name()
                + " can't listen for HTTP on "
                + Hosts.withPort(self.host(), self.httpPort())
                + " (its host and HTTP port in cluster.conf or in synod.listen): "
                + Causes.root(failure).getMessage());
    unbound.initCause(failure);
    return unbound;
  }
}
