package synod.http;

import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import synod.concurrent.Causes;
import synod.http.admin.LocalChaos;
import synod.http.admin.Metrics;
import synod.http.io.Authorization;
import synod.http.live.ClusterView;
import synod.http.live.RecentSlots;
import synod.node.config.HeapBudget;
import synod.node.config.Hosts;
import synod.node.config.NodeConfig;
import synod.node.runtime.ReaderThreads;
import synod.node.service.ClientGateway;
import synod.node.service.LocalGateway;
import synod.node.service.NodeServices;
import synod.server.Authenticator;
import synod.server.ClientLimits;
import synod.server.EventLoop;
import synod.server.MemoryBudget;
import synod.server.RequestMemory;
import synod.server.ServerSetup;
import synod.server.SharedResources;
import synod.server.TlsGuard;
import synod.server.ViewReader;
import synod.server.metrics.ClientTraffic;

/**
 * A node's HTTP API: the store, sessions, status, events, health, metrics and fault injection. The
 * server accesses the node's actors only through {@link NodeServices}. No request can crash the
 * node.
 *
 * <p>A request passes through {@link Connections}, {@link synod.http.io.HttpExchange} and {@link
 * Router} to a handler. {@link Routes} lists all handlers except the one for keys. For a PUT,
 * {@link synod.http.kv.KeyHandler} reads the value, and {@link synod.http.kv.Writes} submits it to
 * the {@link ClientGateway}.
 */
public final class HttpServer {

  private final NodeServices services;
  private final Metrics metrics;
  private final EventLoop loop = new EventLoop();
  private final SharedResources shared;
  private final RecentSlots recent;
  private final ClusterView view;
  private final Connections connections;

  private HttpServer(NodeServices services, Metrics metrics) {
    NodeConfig config = services.config();
    this.services = services;
    this.metrics = metrics;
    view = new ClusterView(services, new LocalChaos(services)::receive);
    LocalGateway gateway = new LocalGateway(services, loop);
    MemoryBudget answers = new MemoryBudget(loop, config.budget(HeapBudget.RESPONSES));
    ClientGateway clients = new ClientGateway(gateway, services.status());
    shared =
        new SharedResources(
            services,
            loop,
            clients,
            new Authenticator(services, clients, loop::next, metrics.audit(loop)),
            new RequestMemory(config.budget(HeapBudget.REQUESTS)),
            answers,
            new ViewReader(
                loop,
                services.views(),
                ReaderThreads.of(services.system()),
                answers,
                config.budget(HeapBudget.KEY_INDEX_COPY)),
            new RequestMemory(config.budget(HeapBudget.WATCHES)),
            new ClientTraffic(view::answered),
            wire -> requestElsewhere(wire, false),
            wire -> requestElsewhere(wire, true));
    recent = new RecentSlots(services.events());
    Authorization authorization = new Authorization(services, shared.authenticator());
    Routes routes = new Routes(shared, authorization, metrics, view, recent);
    Router router = new Router(services, routes, authorization, shared.traffic());
    connections = new Connections(loop, router, authorization, ClientLimits.of(config));
  }

  /**
   * Binds the node's host and HTTP port, and serves requests until the actor system terminates.
   * Thread-safe.
   *
   * @param metrics must have received the node's events from the start; closed with the server
   * @return a stage that fails if the port cannot be bound, with a {@link BindException} naming the
   *     host, port and node
   */
  public static CompletionStage<ServerBinding> start(NodeServices services, Metrics metrics) {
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
    return new HttpServer(services, metrics).listen(self, address);
  }

  private CompletionStage<ServerBinding> listen(NodeConfig.Node self, InetSocketAddress address) {
    Duration idleTimeout = services.config().timing().requestTimeoutMax().plusSeconds(30);
    HttpServerOptions options = ServerSetup.options().setIdleTimeout((int) idleTimeout.toSeconds());
    io.vertx.core.http.HttpServer server =
        TlsGuard.server(
                loop, options, services.config().security().clientTls(), connections::request)
            .connectionHandler(connections::opened)
            .invalidRequestHandler(connections::invalid);
    CompletionStage<Integer> listening =
        self.hasOnePort()
            ? CompletableFuture.completedFuture(self.httpPort())
            : loop.listen(server, address);
    return listening.handle(
        (port, failure) -> {
          if (failure != null) {
            close();
            throw new CompletionException(unbound(self, failure));
          }
          ServerSetup.stopWith(services.system(), server, "HTTP", connections::endStreams);
          services.system().getWhenTerminated().whenComplete((done, cause) -> close());
          return new ServerBinding(new InetSocketAddress(address.getAddress(), port), shared);
        });
  }

  private void requestElsewhere(HttpServerRequest wire, boolean isMonitoringPort) {
    connections.requestElsewhere(wire, isMonitoringPort);
  }

  private void close() {
    metrics.close();
    recent.close();
    view.close();
    loop.close();
  }

  /**
   * Checks early whether the port is in use, in order to report a clear error. Starting a second
   * node on the same port is a common mistake.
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
