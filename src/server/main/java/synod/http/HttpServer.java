package synod.http;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import io.vertx.core.http.HttpServerOptions;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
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
import synod.server.SharedResources;
import synod.server.TlsGuard;

/**
 * A node's HTTP API: the store, sessions, status, events, health, metrics and chaos. It reaches the
 * node's actors only through {@link NodeServices}. No request can bring the node down.
 */
public final class HttpServer {
  /** Time that open requests have to complete when the server stops. */
  private static final Duration DRAIN_WITHIN = Duration.ofMillis(1500);

  /** Timeout for receiving a request body. */
  private static final Duration BODY_WITHIN = Duration.ofSeconds(30);

  /** The bodies of open requests may use the heap size divided by this number. */
  private static final int BODIES_SHARE = 10;

  /** Maximum number of connections that wait to be accepted. */
  private static final int BACKLOG = 1024;

  /** Enough for a list request whose prefix and "after" are 4 KiB each, percent-encoded. */
  private static final int MAX_LINE_BYTES = 32 << 10;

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
          endWith(services.system(), connections, server, close);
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

  /** The limits that all servers of this node have in common. */
  public static HttpServerOptions options(NodeServices services) {
    Duration longestRequest = services.config().timing().requestTimeoutMax();
    return new HttpServerOptions()
        .setAcceptBacklog(BACKLOG)
        .setIdleTimeoutUnit(TimeUnit.SECONDS)
        .setIdleTimeout((int) longestRequest.plusSeconds(30).toSeconds())
        .setMaxInitialLineLength(MAX_LINE_BYTES)
        .setHttp2ClearTextEnabled(false)
        .setPerFrameWebSocketCompressionSupported(false)
        .setPerMessageWebSocketCompressionSupported(false);
  }

  /**
   * Ties the server to the phases of Akka's shutdown: first no new connections are accepted and
   * endless streams end, then open requests get some time to complete.
   */
  private static void endWith(
      ActorSystem<?> system,
      Connections connections,
      io.vertx.core.http.HttpServer server,
      Runnable close) {
    CompletableFuture<Done> closed = new CompletableFuture<>();
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    shutdown.addTask(
        CoordinatedShutdown.PhaseServiceUnbind(),
        "close the HTTP port",
        () -> {
          connections.endStreams();
          server.shutdown(DRAIN_WITHIN).onComplete(done -> closed.complete(Done.done()));
          return CompletableFuture.completedFuture(Done.done());
        });
    shutdown.addTask(
        CoordinatedShutdown.PhaseServiceRequestsDone(), "finish HTTP requests", () -> closed);
    system.getWhenTerminated().whenComplete((done, failure) -> close.run());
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
    Throwable cause = failure;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    BindException unbound =
        new BindException(
            "node "
                + self.name()
                + " can't listen for HTTP on "
                + Hosts.withPort(self.host(), self.httpPort())
                + " (its host and HTTP port in cluster.conf or in synod.listen): "
                + cause.getMessage());
    unbound.initCause(failure);
    return unbound;
  }
}
