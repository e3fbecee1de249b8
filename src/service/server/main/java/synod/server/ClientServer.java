package synod.server;

import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import synod.access.log.AuditLog;
import synod.access.loop.EventLoop;
import synod.access.metrics.ClientTraffic;
import synod.access.serving.PublishedMembers;
import synod.access.serving.SharedResources;
import synod.access.users.Caller;
import synod.access.users.Requirement;
import synod.admin.etcd.AdminMethods;
import synod.admin.etcd.EtcdOptions;
import synod.admin.etcd.Probes;
import synod.admin.http.AdminRoutes;
import synod.admin.http.LocalChaos;
import synod.admin.http.Metrics;
import synod.admin.status.RecentSlots;
import synod.api.etcd.EtcdApi;
import synod.api.http.HttpApi;
import synod.api.http.Routes;
import synod.membership.Hosts;
import synod.membership.Member;
import synod.net.Dispatcher;
import synod.net.Exchange;
import synod.net.Listener;
import synod.net.Listener.Service;
import synod.net.Server;
import synod.node.NodeApi;
import synod.node.config.Addresses;
import synod.node.security.ClientTls;
import synod.page.ClusterView;
import synod.page.PageRoutes;
import synod.platform.concurrent.Causes;

/**
 * A node's server for all clients. Every port serves gRPC, etcd's JSON API, {@code /v1}, the probes
 * and the live page, as far as its {@link Listener} allows them. The server runs on the clients'
 * event loop until the node stops.
 */
public final class ClientServer {

  private final NodeApi nodeApi;
  private final SharedResources resources;
  private final HttpApi http;
  private final EtcdApi etcd;
  private final Probes probes;
  private final Server server;
  private volatile int port;

  private ClientServer(NodeApi nodeApi, Metrics metrics, EtcdOptions options) {
    this.nodeApi = nodeApi;
    EventLoop loop = new EventLoop(nodeApi.threads().loops());
    ClusterView view = new ClusterView(nodeApi, new LocalChaos(nodeApi)::receive);
    resources =
        SharedResources.create(
            nodeApi, loop, new AuditLog(loop::after), new ClientTraffic(view::answered));
    etcd =
        new EtcdApi(
            resources, AdminMethods.withStore(resources, options), options.certificatesNameUsers());
    probes = new Probes(resources);
    RecentSlots recent = new RecentSlots(nodeApi.monitor().events());
    http = new HttpApi(resources, routes(resources, metrics, view, recent));
    int maxConnections = nodeApi.config().admission().descriptors().connections();
    server =
        new Server(loop, resources.pools(), resources.surge(), maxConnections, options.http2());
    nodeApi
        .threads()
        .stopWithNode(
            this::stop,
            () -> {
              recent.close();
              view.close();
            });
  }

  /**
   * Listens at the listeners of the options, or at the node's client port if the options have none.
   * Thread-safe.
   *
   * @param metrics must have received the node's events from the start
   * @return a stage that fails with a {@link BindException} that names an address that is taken
   */
  public static CompletionStage<ClientServer> start(
      NodeApi nodeApi, Metrics metrics, EtcdOptions options) {
    ClientServer server = new ClientServer(nodeApi, metrics, options);
    if (options.listeners().isEmpty()) {
      return server.listen(nodeApi.config().listening()).thenApply(done -> server);
    }
    CompletionStage<?> listening = CompletableFuture.completedFuture(null);
    for (Listener listener : options.listeners()) {
      listening = listening.thenCompose(before -> server.listen(listener));
    }
    return listening
        .thenRun(
            () ->
                options
                    .attributes()
                    .ifPresent(own -> PublishedMembers.publish(server.resources, own)))
        .thenApply(done -> server);
  }

  /** Returns all routes of the HTTP API. */
  public static Routes routes(
      SharedResources resources, Metrics metrics, ClusterView view, RecentSlots recent) {
    Routes routes = AdminRoutes.withStore(resources, metrics, recent);
    PageRoutes.addTo(routes, resources, view);
    return routes;
  }

  /** See {@link Server#stop}. */
  public CompletionStage<Void> stop() {
    return server.stop();
  }

  /** The first port at which the server listens. */
  public int port() {
    return port;
  }

  public SharedResources resources() {
    return resources;
  }

  private CompletionStage<Void> listen(Member self) {
    return listen(
        new InetSocketAddress(Addresses.bindable(self.host()), self.clientPort()),
        nodeApi.config().security().clientTls(),
        Listener.ALL,
        "node "
            + self.name()
            + " cannot listen for clients on "
            + Hosts.withPort(self.host(), self.clientPort())
            + " (its host and client-port in cluster.conf or in synod.listen)");
  }

  private CompletionStage<Void> listen(Listener listener) {
    return listen(
        new InetSocketAddress(
            Addresses.bindable(Hosts.bare(listener.url().getHost())), listener.url().getPort()),
        listener.hasTls()
            ? Optional.of(nodeApi.config().security().clientTls().orElseThrow())
            : Optional.empty(),
        listener.services(),
        "cannot listen at " + listener.url());
  }

  private CompletionStage<Void> listen(
      InetSocketAddress address, Optional<ClientTls> tls, Set<Service> served, String error) {
    return server
        .listen(address, tls, served.contains(Service.MONITORING), new Port(served))
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedFuture(
                    new BindException(
                        error
                            + ": "
                            + (address.isUnresolved()
                                ? "the host name is unknown"
                                : Causes.message(Causes.root(failure))))))
        .thenAccept(
            bound -> {
              if (port == 0) {
                port = bound.getPort();
              }
            });
  }

  /** Passes the requests of one port to the API that serves them. */
  private final class Port implements Dispatcher {
    private final Set<Service> served;

    Port(Set<Service> served) {
      this.served = served;
    }

    @Override
    public void identify(Exchange exchange) {
      boolean isEtcd = EtcdApi.serves(exchange, served) || Probes.serves(exchange.path(), served);
      Caller caller = isEtcd ? etcd.caller(exchange) : http.caller(exchange);
      boolean isKnown =
          caller.check(Requirement.READ_KEYS) == Caller.Decision.ALLOWED
              && resources.cors().whyForeign(caller, exchange::header, false).isEmpty();
      exchange.identify(
          caller,
          isKnown,
          isEtcd
              ? Probes.isProbe(exchange.path()) || EtcdApi.isForOperator(exchange)
              : HttpApi.isForOperator(exchange));
    }

    @Override
    public void handle(Exchange exchange) {
      if (isPreflight(exchange)) {
        exchange.response().status(204).end();
      } else if (EtcdApi.serves(exchange, served)) {
        etcd.handle(exchange, served);
      } else if (Probes.serves(exchange.path(), served)) {
        probes.handle(exchange);
      } else if (served.contains(Service.SYNOD_HTTP) || served.contains(Service.MONITORING)) {
        http.handle(exchange, !served.contains(Service.SYNOD_HTTP));
      } else {
        EtcdApi.notFound(exchange);
      }
    }

    /** Adds the headers that let a page with an allowed origin send requests and read responses. */
    private boolean isPreflight(Exchange exchange) {
      String origin = exchange.header("origin");
      if (origin == null || !resources.cors().allows(origin)) {
        return false;
      }
      exchange
          .response()
          .addHeader("Access-Control-Allow-Origin", origin)
          .addHeader("Vary", "Origin")
          .addHeader("Access-Control-Allow-Methods", "GET, PUT, POST, DELETE, OPTIONS")
          .addHeader(
              "Access-Control-Allow-Headers",
              "Accept, Authorization, Content-Type, If-Match, If-None-Match, Last-Event-ID,"
                  + " Synod-Acknowledged, Synod-Sequence, Synod-Session, Synod-Timeout,"
                  + " Grpc-Timeout, Grpc-Metadata-Authorization, Grpc-Metadata-Hasleader,"
                  + " Grpc-Metadata-Token")
          .addHeader(
              "Access-Control-Expose-Headers",
              "Allow, ETag, Location, Retry-After, WWW-Authenticate, Synod-Applied-Slot,"
                  + " Synod-Create-Revision, Synod-Lease, Synod-Node, Synod-Revision, Synod-Slot,"
                  + " Synod-Store-Revision, Synod-Version")
          .addHeader("Access-Control-Max-Age", "600");
      return exchange.method().equals("OPTIONS");
    }

    @Override
    public void refuse(Exchange exchange, int status, String detail) {
      HttpApi.refuse(exchange, resources.loop(), status, detail);
    }
  }
}
