package synod.etcd;

import io.vertx.core.Handler;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.concurrent.Causes;
import synod.etcd.admin.AutoPromotion;
import synod.etcd.admin.EtcdOptions;
import synod.etcd.admin.MaintenanceService;
import synod.etcd.admin.Probes;
import synod.etcd.admin.PublishedMembers;
import synod.etcd.rpc.CallAuthorization;
import synod.etcd.rpc.Clients;
import synod.etcd.rpc.EtcdError;
import synod.etcd.rpc.Format;
import synod.etcd.rpc.GrpcFormat;
import synod.etcd.rpc.JsonFormat;
import synod.etcd.rpc.Listener;
import synod.etcd.rpc.Listener.Service;
import synod.etcd.rpc.Method;
import synod.etcd.rpc.MethodTable;
import synod.etcd.rpc.OpenCalls;
import synod.node.config.Addresses;
import synod.node.config.Hosts;
import synod.node.config.NodeConfig;
import synod.node.security.ClientTls;
import synod.node.service.NodeServices;
import synod.paxos.Role;
import synod.server.ClientLimits;
import synod.server.ServerSetup;
import synod.server.SharedResources;
import synod.server.TlsGuard;

/**
 * Serves the etcd API, as gRPC and as JSON, on one or more {@link Listener}s. Confined to the event
 * loop, which it shares with the HTTP API.
 */
public final class EtcdServer {
  /** The etcd version whose API is implemented. */
  public static final String VERSION = MaintenanceService.VERSION;

  private static final Logger LOG = LoggerFactory.getLogger(EtcdServer.class);

  /** Maximum time to wait for the first bytes on a new connection. */
  private static final Duration FIRST_BYTES_WITHIN = Duration.ofSeconds(10);

  /** The HTTP/2 flow control window shared by all streams of a connection. */
  private static final int CONNECTION_WINDOW_BYTES = 1 << 20;

  private static final String GRPC_TIMEOUT = "grpc-timeout";
  private static final Pattern TIMEOUT = Pattern.compile("([0-9]{1,8})([HMSmun])");

  /** Matches the version prefix of a JSON path. Patroni and other clients still use /v3beta. */
  private static final Pattern JSON_PATH = Pattern.compile("/v3(?:beta)?/(.*)");

  private final GrpcFormat grpcFormat;
  private final Format jsonFormat;

  private final SharedResources resources;
  private final EtcdOptions options;
  private final NodeServices services;
  private final MethodTable methods;
  private final Clients clients;
  private final OpenCalls calls;

  /** Monitoring connections are counted separately, so that they cannot evict other clients. */
  private final Clients monitors;

  private final ClientLimits limits;

  private final Probes probes;

  private EtcdServer(SharedResources resources, EtcdOptions options) {
    this.resources = resources;
    this.options = options;
    services = resources.services();
    grpcFormat = new GrpcFormat(resources.limits());
    jsonFormat = new JsonFormat(resources.limits());
    limits = ClientLimits.of(services.config());
    int unauthenticated = limits.unauthenticatedStreams();
    clients = new Clients(limits.etcdConnections(), limits.streams(), unauthenticated);
    // Monitoring ports speak only HTTP/1.1, so a connection has at most one stream.
    int monitoring = limits.monitoringConnections();
    monitors = new Clients(monitoring, monitoring, monitoring);
    probes = new Probes(resources);
    methods = Methods.create(resources, options);
    resources.traffic().rpcs().addAll(methods.rpcs());
    calls =
        new OpenCalls(
            resources,
            new CallAuthorization(
                resources.authenticator(),
                services.status(),
                options.certificatesNameUsers(),
                services.config().security()::allowsOrigin));
  }

  /**
   * Serves the etcd API on the node's etcd port until the actor system terminates. Does nothing on
   * a node without a gateway. If the port was not set explicitly and cannot be bound, the node runs
   * without the etcd API.
   *
   * @return a stage that can fail with a {@link BindException} naming the host, port and node
   */
  public static CompletionStage<?> start(SharedResources resources) {
    NodeConfig.Node self = resources.services().config().listening();
    if (!self.roles().contains(Role.GATEWAY)) {
      return CompletableFuture.completedFuture(null);
    }
    int port = self.etcdPort().number();
    Set<Service> served = self.hasOnePort() ? Listener.ALL : Set.of(Service.GRPC, Service.JSON);
    EtcdServer server = new EtcdServer(resources, EtcdOptions.CONFIGURED);
    return server
        .listen(self.host(), port, resources.services().config().security().clientTls(), served)
        .handle((listening, failure) -> failure == null ? null : unbound(self, failure))
        .thenCompose(
            problem -> {
              if (problem != null && self.etcdPort().isNamed()) {
                return CompletableFuture.failedFuture(new BindException(problem));
              }
              if (problem != null) {
                LOG.warn("{}; this node runs without the etcd API", problem);
              }
              return CompletableFuture.completedFuture(null);
            });
  }

  /**
   * Serves the etcd API on the given URLs until the actor system terminates.
   *
   * @return a stage that fails with a {@link BindException} naming any URL that cannot be bound
   */
  public static CompletionStage<?> start(SharedResources resources, EtcdOptions options) {
    EtcdServer server = new EtcdServer(resources, options);
    CompletionStage<?> listening = CompletableFuture.completedFuture(null);
    for (Listener listener : options.listeners()) {
      listening = listening.thenCompose(before -> server.listen(listener));
    }
    return listening.thenRun(
        () -> {
          new AutoPromotion(resources.services());
          resources.loop().execute(() -> PublishedMembers.publish(resources, options));
        });
  }

  private CompletionStage<?> listen(Listener listener) {
    URI url = listener.url();
    Optional<ClientTls> tls =
        listener.hasTls()
            ? Optional.of(services.config().security().clientTls().orElseThrow())
            : Optional.empty();
    return listen(Hosts.bare(url.getHost()), url.getPort(), tls, listener.services())
        .thenRun(() -> tls.ifPresent(used -> prepareTls(url, used)))
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedFuture(
                    new BindException(
                        "can't listen at " + url + ": " + Causes.root(failure).getMessage())));
  }

  /**
   * Warms up TLS by connecting to this server during startup. The JVM's first handshake takes a
   * second of CPU time, and a client might time out before it completes.
   */
  private void prepareTls(URI url, ClientTls tls) {
    NetClientOptions anyServer =
        new NetClientOptions().setSsl(true).setTrustAll(true).setHostnameVerificationAlgorithm("");
    NetClient client = resources.loop().vertx().createNetClient(anyServer);
    client
        .connect(url.getPort(), Hosts.bare(url.getHost()))
        .onComplete(
            connected -> {
              if (connected.succeeded() && tls.policy().requiresCertificate()) {
                // Let the server refuse this client first. If the connection is closed during that
                // check, Netty logs the refusal with a stack trace.
                connected
                    .result()
                    .exceptionHandler(refusal -> {})
                    .closeHandler(v -> client.close());
              } else {
                client.close();
              }
            });
  }

  private static String unbound(NodeConfig.Node self, Throwable failure) {
    return "node "
        + self.name()
        + " can't listen for etcd clients on "
        + Hosts.withPort(self.host(), self.etcdPort().number())
        + " (its host and etcd-port in cluster.conf or in synod.listen): "
        + Causes.root(failure).getMessage();
  }

  private CompletionStage<?> listen(
      String host, int port, Optional<ClientTls> tls, Set<Service> served) {
    // Check that the address is free. Vert.x would otherwise let two servers share the address and
    // distribute connections between them.
    Optional<String> taken = Addresses.whyTaken(host, port);
    if (taken.isPresent()) {
      return CompletableFuture.failedFuture(new BindException(taken.get()));
    }
    boolean monitoring = served.contains(Service.MONITORING);
    Clients admitted = monitoring ? monitors : clients;
    HttpServerOptions options =
        serverOptions().setUseAlpn(!monitoring).setHttp2ClearTextEnabled(!monitoring);
    Handler<HttpServerRequest> requests =
        request ->
            admitted
                .admit(request, calls.access().isKnown(request))
                .ifPresent(stream -> handle(request, stream, served));
    HttpServer server =
        TlsGuard.server(resources.loop(), options, tls, requests)
            .connectionHandler(admitted::opened);
    return resources
        .loop()
        .listen(server, new InetSocketAddress(host, port))
        .thenAccept(
            listening ->
                ServerSetup.stopWith(
                    services.system(), server, "etcd", () -> calls.execute(calls::stop)));
  }

  private HttpServerOptions serverOptions() {
    long maxStreams = Math.min(options.maxStreams(), limits.streams());
    return ServerSetup.options()
        // The timeout applies only until the first bytes arrive, because a watch may be idle
        // indefinitely.
        .setIdleTimeout((int) FIRST_BYTES_WITHIN.toSeconds())
        .setTcpKeepAlive(true)
        // Request a client certificate, because it can identify a user.
        .setClientAuth(ClientAuth.REQUEST)
        .setHttp2ConnectionWindowSize(CONNECTION_WINDOW_BYTES)
        // Clients cancel calls routinely, so resets are not limited. A cancelled call still
        // counts against the limits until its work is done.
        .setHttp2RstFloodMaxRstFramePerWindow(Integer.MAX_VALUE)
        .setInitialSettings(new Http2Settings().setMaxConcurrentStreams(maxStreams));
  }

  private void handle(HttpServerRequest request, Clients.OpenStream stream, Set<Service> served) {
    String type = request.getHeader("Content-Type");
    boolean isGrpc =
        request.version() == HttpVersion.HTTP_2
            && type != null
            && type.startsWith(GrpcFormat.CONTENT_TYPE);
    String path = Objects.requireNonNullElse(request.path(), "");
    boolean isProbe = Probes.serves(path);
    boolean isJson =
        served.contains(Service.JSON) && (path.equals("/version") || path.startsWith("/v3"));
    if ((isProbe || isJson) && calls.access().handleCors(request)) {
      return;
    }
    if (isGrpc) {
      grpc(request, path, stream, served.contains(Service.GRPC));
    } else if (isProbe) {
      probes.handle(request);
    } else if (isJson && path.equals("/version")) {
      JsonFormat.answer(
          request.response(),
          200,
          JsonFormat.object()
              .put("etcdserver", VERSION)
              .put("etcdcluster", MaintenanceService.CLUSTER_VERSION));
    } else if (isJson) {
      json(request, stream);
    } else if (served.contains(Service.SYNOD_HTTP)) {
      resources.http().accept(request);
    } else if (served.contains(Service.MONITORING)) {
      resources.monitoring().accept(request);
    } else {
      JsonFormat.fail(request.response(), 404, EtcdError.Code.NOT_FOUND, "Not Found");
    }
  }

  private void grpc(
      HttpServerRequest request, String path, Clients.OpenStream stream, boolean isServed) {
    String name = path.startsWith("/") ? path.substring(1) : path;
    Optional<Method<?, ?>> method = isServed ? methods.named(name) : Optional.empty();
    if (method.isPresent()) {
      calls.open(
          request, stream, grpcFormat.forCall(request, stream), method.get(), timeout(request));
    } else {
      String why = isServed ? "unknown method " + name : "this port does not serve gRPC";
      grpcFormat.fail(request.response(), false, new EtcdError(EtcdError.Code.UNIMPLEMENTED, why));
    }
  }

  // JSON

  private void json(HttpServerRequest request, Clients.OpenStream stream) {
    Matcher path = JSON_PATH.matcher(request.path());
    Optional<Method<?, ?>> method = path.matches() ? methods.at(path.group(1)) : Optional.empty();
    if (method.isEmpty()) {
      JsonFormat.fail(request.response(), 404, EtcdError.Code.NOT_FOUND, "Not Found");
    } else if (!request.method().name().equals("POST")) {
      JsonFormat.fail(request.response(), 405, EtcdError.Code.UNIMPLEMENTED, "Method Not Allowed");
    } else {
      calls.open(request, stream, jsonFormat, method.get(), timeout(request));
    }
  }

  // Timeouts

  /**
   * Returns the client's timeout, capped at the node's maximum. Returns the node's default timeout
   * if the client did not set one.
   */
  private Duration timeout(HttpServerRequest request) {
    NodeConfig.Timing timing = services.config().timing();
    String wanted = request.getHeader(GRPC_TIMEOUT);
    Matcher matcher = wanted == null ? null : TIMEOUT.matcher(wanted);
    if (matcher == null || !matcher.matches()) {
      return timing.requestTimeout();
    }
    long number = Long.parseLong(matcher.group(1));
    Duration timeout =
        switch (matcher.group(2)) {
          case "H" -> Duration.ofHours(number);
          case "M" -> Duration.ofMinutes(number);
          case "S" -> Duration.ofSeconds(number);
          case "m" -> Duration.ofMillis(number);
          case "u" -> Duration.ofNanos(1_000 * number);
          default -> Duration.ofNanos(number);
        };
    Duration least = Duration.ofMillis(1);
    return timeout.compareTo(timing.requestTimeoutMax()) > 0
        ? timing.requestTimeoutMax()
        : timeout.compareTo(least) < 0 ? least : timeout;
  }
}
