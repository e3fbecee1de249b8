package synod.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Map.entry;
import static synod.server.Requirement.ADMIN;
import static synod.server.Requirement.BACKUP;
import static synod.server.Requirement.CHAOS;
import static synod.server.Requirement.COMPACT;
import static synod.server.Requirement.DISCOVER;
import static synod.server.Requirement.INSPECT;
import static synod.server.Requirement.MEMBERS;
import static synod.server.Requirement.METRICS;
import static synod.server.Requirement.NONE;
import static synod.server.Requirement.READ_KEYS;
import static synod.server.Requirement.WRITE_KEYS;

import akka.actor.typed.DispatcherSelector;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.concurrent.Causes;
import synod.http.admin.ChaosHandler;
import synod.http.admin.LeaderHandler;
import synod.http.admin.LogLevelHandler;
import synod.http.admin.MembersHandler;
import synod.http.admin.Metrics;
import synod.http.admin.Readiness;
import synod.http.admin.RemoteChaos;
import synod.http.admin.SnapshotHandler;
import synod.http.io.Actors;
import synod.http.io.Authorization;
import synod.http.io.Bodies;
import synod.http.io.HttpRequest;
import synod.http.io.HttpResponse;
import synod.http.io.Json;
import synod.http.io.Origins;
import synod.http.io.PercentEncoding;
import synod.http.io.Problem;
import synod.http.io.Problems;
import synod.http.io.RequestOptions;
import synod.http.io.RequestTarget;
import synod.http.kv.BatchHandler;
import synod.http.kv.CompactHandler;
import synod.http.kv.KeyHandler;
import synod.http.kv.LeaseHandler;
import synod.http.kv.ListHandler;
import synod.http.kv.LoginHandler;
import synod.http.kv.Reads;
import synod.http.kv.SessionHandler;
import synod.http.kv.TransactionHandler;
import synod.http.kv.WatchHandler;
import synod.http.live.ClusterView;
import synod.http.live.EventFilter;
import synod.http.live.EventsHandler;
import synod.http.live.PageHandler;
import synod.http.live.RecentSlots;
import synod.http.live.StatusJson;
import synod.node.message.LearnerMessage;
import synod.node.service.ClientGateway;
import synod.node.service.LocalGateway;
import synod.node.service.NodeServices;
import synod.node.service.NotPermittedException;
import synod.server.Authenticator;
import synod.server.MemoryBudgets;
import synod.server.Requirement;

/**
 * Maps the paths and methods of the HTTP API to handlers. {@code HEAD} is answered like {@code GET}
 * without the body, except for streams, which don't support it.
 */
final class Routes {
  private static final Logger LOG = LoggerFactory.getLogger(Routes.class);

  private static final Set<String> CHAOS_PARAMETERS = Set.of(ChaosHandler.NODE);

  /**
   * Resources for monitoring and for operators, which are served even when all connections are
   * busy.
   */
  private static final Set<String> FOR_OPERATORS =
      Set.of("/health/live", "/health/ready", "/metrics", "/v1/status", "/v1/log-level");

  /** Approximate size of all metrics, as text and as bytes. */
  private static final long METRICS_BYTES = 256 << 10;

  /** Matches any single path segment. */
  private static final String ANY = "*";

  private final NodeServices services;
  private final String node;
  private final Metrics metrics;
  private final Readiness readiness;
  private final RecentSlots recent;
  private final MemoryBudgets budgets;
  private final RequestOptions options;
  private final Authorization authorization;
  private final KeyHandler keys;
  private final ListHandler list;
  private final TransactionHandler transactions;
  private final LeaseHandler leases;
  private final BatchHandler batch;
  private final LoginHandler login;
  private final SessionHandler sessions;
  private final ChaosHandler chaos;
  private final WatchHandler watch;
  private final CompactHandler compact;
  private final LeaderHandler leader;
  private final MembersHandler members;
  private final SnapshotHandler snapshot;
  private final ClusterView view;
  private final EventsHandler events;
  private final Origins origins;
  private final PageHandler page;
  private final Executor executor;
  private final Map<String, Map<String, Action>> resources;

  Routes(
      NodeServices services,
      LocalGateway own,
      ClientGateway gateway,
      Authenticator authenticator,
      MemoryBudgets budgets,
      Bodies bodies,
      Metrics metrics,
      RecentSlots recent,
      RemoteChaos remoteChaos,
      ClusterView view) {
    options = new RequestOptions(services.config().timing());
    origins = new Origins(services.config(), services.members());
    authorization =
        new Authorization(services.config().security(), origins, authenticator, services.status());
    node = services.config().self().name();
    this.services = services;
    this.metrics = metrics;
    readiness =
        new Readiness(
            services.status(),
            (operation, timeout) -> own.submit(operation, null, timeout),
            System::nanoTime);
    this.recent = recent;
    this.budgets = budgets;
    Reads reads = new Reads(gateway, services.status(), budgets.answers());
    keys = new KeyHandler(gateway, reads, budgets.previous(), bodies, options);
    list = new ListHandler(gateway, reads, options, services.system().executionContext());
    transactions = new TransactionHandler(gateway, budgets.previous(), bodies, options);
    leases = new LeaseHandler(gateway, reads, options);
    batch =
        new BatchHandler(
            gateway,
            reads,
            budgets,
            bodies,
            authorization,
            services.status(),
            services.members(),
            services.config().timing().requestTimeoutMax());
    login = new LoginHandler(gateway, authorization, authenticator, options);
    sessions = new SessionHandler(gateway, reads, bodies, options);
    watch = new WatchHandler(services, gateway, budgets.answers());
    compact = new CompactHandler(gateway, options);
    leader = new LeaderHandler(services, options);
    members = new MembersHandler(services, bodies, options);
    snapshot = new SnapshotHandler(services, own, budgets.answers(), options);
    chaos = new ChaosHandler(services, bodies, remoteChaos);
    remoteChaos.connect(view, chaos::carryOut);
    this.view = view;
    page =
        new PageHandler(
            origins, services.system().dispatchers().lookup(DispatcherSelector.blocking()));
    events = new EventsHandler(view, node);
    executor = services.system().executionContext();
    resources = resources();
  }

  /**
   * Handles a request, records its latency, and adds this node's name to the response. Never fails:
   * errors become problem responses. Must be called on the event loop.
   */
  CompletionStage<HttpResponse> answer(HttpRequest request) {
    return answer(request, this::route);
  }

  /**
   * Like {@link #answer}, for a port that serves only metrics and health probes, without
   * authentication.
   */
  CompletionStage<HttpResponse> monitor(HttpRequest request) {
    return answer(request, this::routeMonitoring);
  }

  private CompletionStage<HttpResponse> routeMonitoring(HttpRequest request) {
    return switch (request.isRead() ? RequestTarget.path(request) : "") {
      case "/metrics" -> scrape(request);
      case "/health/live" -> live();
      case "/health/ready" -> ready();
      default ->
          throw new Problem(
              Problem.Type.NOT_FOUND, "this port serves only GET /metrics and GET /health");
    };
  }

  private CompletionStage<HttpResponse> answer(
      HttpRequest request, Function<HttpRequest, CompletionStage<HttpResponse>> router) {
    Optional<HttpResponse> preflight = origins.preflight(request);
    if (preflight.isPresent()) {
      return now(preflight.get());
    }
    long start = System.nanoTime();
    CompletionStage<HttpResponse> response;
    try {
      response = router.apply(request);
    } catch (RuntimeException e) {
      response = CompletableFuture.failedFuture(e);
    }
    return response
        .exceptionally(failure -> failed(request, failure))
        .thenApply(answer -> instrumented(request, answer, start));
  }

  /**
   * Whether the request is for monitoring or operators, and is therefore served even when all
   * connections are busy.
   */
  boolean isForOperators(HttpRequest request) {
    return FOR_OPERATORS.contains(RequestTarget.path(request));
  }

  /** Whether the request has valid credentials, or the node requires none. */
  boolean isAuthenticated(HttpRequest request) {
    return authorization.isAuthenticated(request);
  }

  private CompletionStage<HttpResponse> route(HttpRequest request) {
    RequestTarget.check(request);
    String path = RequestTarget.path(request);
    if (path.startsWith(KeyHandler.PREFIX)) {
      authorization.require(request.isRead() ? READ_KEYS : WRITE_KEYS, request);
      return keys.handle(request, RequestTarget.of(request));
    }
    Resource resource = resource(path);
    Action action = resource.actions.get(request.method());
    if (action == null) {
      String allowed = String.join(", ", resource.actions.keySet());
      throw new Problem(Problem.Type.METHOD_NOT_ALLOWED, "this resource takes " + allowed)
          .withHeader("Allow", allowed);
    }
    authorization.require(action.needed, request);
    return action
        .handler
        .handle(request, RequestTarget.of(request).only(action.parameters), resource.name)
        .thenApply(
            response -> response.guardedBy(() -> request.caller().mayContinue(action.needed)));
  }

  /** The requirement of every route, by method and path. Excludes the routes for single keys. */
  Map<String, Requirement> requirements() {
    Map<String, Requirement> all = new LinkedHashMap<>();
    resources.forEach(
        (path, actions) ->
            actions.forEach((method, action) -> all.put(method + " " + path, action.needed)));
    return all;
  }

  private HttpResponse instrumented(HttpRequest request, HttpResponse response, long start) {
    long nanos = System.nanoTime() - start;
    String path = RequestTarget.path(request);
    metrics.answered(request.method(), path, response.status(), nanos);
    if (path.startsWith(KeyHandler.PREFIX)) {
      view.answered(nanos);
    }
    origins.mark(request, response.addHeader("Synod-Node", node));
    // Makes the client reconnect for its next request, to a node that isn't stopping.
    return services.status().view().stopping()
        ? response.addHeader("Connection", "close")
        : response;
  }

  /**
   * One method of a resource.
   *
   * @param parameters the query parameters that it accepts
   */
  private record Action(Requirement needed, Set<String> parameters, Named handler) {}

  /**
   * The resource at a path.
   *
   * @param actions the actions, by HTTP method
   */
  private record Resource(Map<String, Action> actions, String name) {}

  private Map<String, Map<String, Action>> resources() {
    return Map.ofEntries(
        entry(
            "/v1/kv",
            both(
                read(answer(READ_KEYS, ListHandler.PARAMETERS, list::handle)),
                delete(answer(WRITE_KEYS, ListHandler.DELETE_PARAMETERS, list::delete)))),
        entry("/v1/txn", post(answer(WRITE_KEYS, Set.of("timeout"), transactions::handle))),
        entry("/v1/batch", post(answer(READ_KEYS, batch::handle))),
        entry(LoginHandler.PATH, post(answer(NONE, LoginHandler.PARAMETERS, login::handle))),
        entry(
            "/v1/sessions",
            both(
                read(answer(INSPECT, SessionHandler.LIST_PARAMETERS, sessions::list)),
                post(answer(WRITE_KEYS, SessionHandler.OPEN_PARAMETERS, sessions::open)))),
        entry(
            "/v1/sessions/" + ANY,
            delete(answer(WRITE_KEYS, SessionHandler.PARAMETERS, sessions::close))),
        entry(
            "/v1/sessions/" + ANY + "/keep-alive",
            post(answer(WRITE_KEYS, SessionHandler.PARAMETERS, sessions::keepAlive))),
        entry(
            "/v1/leases",
            both(
                read(answer(READ_KEYS, LeaseHandler.LIST_PARAMETERS, leases::list)),
                post(answer(WRITE_KEYS, LeaseHandler.GRANT_PARAMETERS, leases::grant)))),
        entry(
            "/v1/leases/" + ANY,
            both(
                read(answer(READ_KEYS, LeaseHandler.LIST_PARAMETERS, leases::get)),
                delete(answer(WRITE_KEYS, LeaseHandler.PARAMETERS, leases::revoke)))),
        entry(
            "/v1/leases/" + ANY + "/keep-alive",
            post(answer(WRITE_KEYS, LeaseHandler.PARAMETERS, leases::renew))),
        entry("/v1/watch", get(answer(READ_KEYS, WatchHandler.PARAMETERS, watch::handle))),
        entry("/v1/compact", post(answer(COMPACT, CompactHandler.PARAMETERS, compact::handle))),
        entry("/v1/leader", post(answer(ADMIN, LeaderHandler.PARAMETERS, leader::handle))),
        entry(
            "/v1/members",
            both(
                read(answer(DISCOVER, MembersHandler.PARAMETERS, members::get)),
                put(answer(MEMBERS, MembersHandler.PARAMETERS, members::put)))),
        entry("/v1/snapshot", get(answer(BACKUP, SnapshotHandler.PARAMETERS, this::snapshot))),
        entry(
            "/v1/log-level",
            both(
                read(answer(INSPECT, request -> logLevels().get(request))),
                put(
                    answer(
                        ADMIN,
                        LogLevelHandler.PARAMETERS,
                        (request, target) -> logLevels().set(request, target))))),
        entry("/v1/status", read(answer(INSPECT, this::status))),
        entry("/v1/digest", read(answer(INSPECT, Set.of("timeout"), this::digest))),
        entry(
            "/v1/chaos",
            both(
                read(answer(CHAOS, CHAOS_PARAMETERS, chaos::get)),
                put(answer(CHAOS, CHAOS_PARAMETERS, chaos::configure)))),
        entry("/v1/chaos/kill", post(answer(CHAOS, CHAOS_PARAMETERS, chaos::kill))),
        entry("/v1/events", get(answer(INSPECT, EventFilter.PARAMETERS, events::handle))),
        entry("/health/live", read(answer(NONE, request -> live()))),
        entry("/health/ready", read(answer(NONE, request -> ready()))),
        entry("/", read(answer(NONE, request -> page.file("index.html")))),
        entry(
            "/page/" + ANY,
            read(answer(NONE, Set.of(), (request, target, name) -> page.file(name)))),
        entry("/metrics", read(answer(METRICS, this::scrape))));
  }

  /**
   * Loads Logback's classes only on use, because an application that embeds a node may omit them.
   */
  private static LogLevelHandler logLevels() {
    String log = LoggerFactory.getILoggerFactory().getClass().getName();
    if (!log.startsWith("ch.qos.logback.")) {
      throw new Problem(
          Problem.Type.NOT_FOUND,
          "only levels of Logback can be set here, and this node's log is written by " + log);
    }
    return new LogLevelHandler();
  }

  /** Finds the resource at a path, whose segments may be percent-encoded. */
  private Resource resource(String path) {
    String[] parts = path.split("/", -1);
    for (int i = 0; i < parts.length; i++) {
      parts[i] = PercentEncoding.text(PercentEncoding.decodePath(parts[i]));
    }
    Map<String, Action> actions = resources.get(String.join("/", parts));
    for (int i = 1; actions == null && i < parts.length; i++) {
      String name = parts[i];
      parts[i] = ANY;
      actions = resources.get(String.join("/", parts));
      parts[i] = name;
      if (actions != null && name != null) {
        return new Resource(actions, name);
      }
    }
    if (actions == null) {
      throw new Problem(Problem.Type.NOT_FOUND, "there is nothing at this path");
    }
    return new Resource(actions, ANY);
  }

  private static Map<String, Action> read(Action action) {
    return both(get(action), Map.of("HEAD", action));
  }

  private static Map<String, Action> get(Action action) {
    return Map.of("GET", action);
  }

  private static Map<String, Action> put(Action action) {
    return Map.of("PUT", action);
  }

  private static Map<String, Action> post(Action action) {
    return Map.of("POST", action);
  }

  private static Map<String, Action> delete(Action action) {
    return Map.of("DELETE", action);
  }

  private static Map<String, Action> both(Map<String, Action> first, Map<String, Action> second) {
    Map<String, Action> all = new LinkedHashMap<>(first);
    all.putAll(second);
    return all;
  }

  /** A handler that receives the path segment that {@link #ANY} matched. */
  private interface Named {
    CompletionStage<HttpResponse> handle(HttpRequest request, RequestTarget target, String name);
  }

  private Action answer(Requirement needed, Set<String> parameters, Named handler) {
    return new Action(needed, parameters, handler);
  }

  private Action answer(
      Requirement needed,
      Set<String> parameters,
      BiFunction<HttpRequest, RequestTarget, CompletionStage<HttpResponse>> handler) {
    return answer(needed, parameters, (request, target, name) -> handler.apply(request, target));
  }

  private Action answer(
      Requirement needed, Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
    return answer(needed, Set.of(), (request, target, name) -> handler.apply(request));
  }

  /** Checks permissions again, because the replica may have just learned that auth is enabled. */
  private CompletionStage<HttpResponse> snapshot(HttpRequest request, RequestTarget target) {
    return snapshot
        .handle(request, target)
        .thenApply(
            response -> {
              authorization.require(BACKUP, request);
              return response;
            });
  }

  private CompletionStage<HttpResponse> status(HttpRequest request) {
    ObjectNode status =
        Json.mapper()
            .valueToTree(
                StatusJson.of(
                    services.status(),
                    services.config(),
                    services.members().get(),
                    recent.latest(),
                    System.currentTimeMillis()));
    ArrayNode permissions = status.putArray("permissions");
    authorization.permissions(request).forEach(each -> permissions.add(each.label()));
    return now(Json.response(200, status));
  }

  /** A checksum of this replica's state. Replicas that have applied the same slots agree on it. */
  private CompletionStage<HttpResponse> digest(HttpRequest request, RequestTarget target) {
    return Actors.<LearnerMessage, LearnerMessage.StateDigest>ask(
            services.system(),
            "learner",
            services.learner(),
            options.timeout(request, target),
            LearnerMessage.DigestQuery::new)
        .thenApply(
            digest ->
                Json.response(
                    200,
                    new DigestJson(
                        digest.slot(),
                        digest.revision(),
                        HexFormat.of().formatHex(digest.sha256()))));
  }

  /**
   * @param slot the last slot applied to the state
   * @param sha256 the checksum in hexadecimal
   */
  record DigestJson(long slot, long revision, String sha256) {}

  private CompletionStage<HttpResponse> live() {
    String fault = StatusJson.notLive(services.status().view());
    if (fault != null) {
      throw new Problem(Problem.Type.NOT_LIVE, fault);
    }
    return now(Json.response(200, Map.of("live", true)));
  }

  private CompletionStage<HttpResponse> ready() {
    return readiness
        .whyNot()
        .thenApply(
            fault -> {
              if (fault.isPresent()) {
                throw new Problem(Problem.Type.NOT_READY, fault.get());
              }
              return Json.response(200, Map.of("ready", true));
            });
  }

  private CompletionStage<HttpResponse> scrape(HttpRequest request) {
    return readiness
        .whyNot()
        .thenCompose(
            fault ->
                HttpResponse.within(
                    budgets.metrics(),
                    request,
                    METRICS_BYTES,
                    options.timeout(request, RequestTarget.of(request)),
                    () -> CompletableFuture.supplyAsync(() -> metrics(fault.isEmpty()), executor)));
  }

  private HttpResponse metrics(boolean isReady) {
    return HttpResponse.create()
        .withEntity(Metrics.CONTENT_TYPE, metrics.scrape(isReady).getBytes(UTF_8));
  }

  private static CompletionStage<HttpResponse> now(HttpResponse response) {
    return CompletableFuture.completedFuture(response);
  }

  /**
   * Converts a failure to a response. For an internal error, the client gets only an ID that
   * identifies the details in the log.
   */
  private HttpResponse failed(HttpRequest request, Throwable failure) {
    Throwable cause = Causes.unwrap(failure);
    if (cause instanceof NotPermittedException refusal) {
      cause = Authorization.notPermitted(refusal);
    }
    if (cause instanceof Problem problem) {
      boolean isRefusal =
          problem.type() == Problem.Type.UNAUTHORIZED || problem.type() == Problem.Type.FORBIDDEN;
      // Failed logins have already been recorded.
      if (isRefusal && !RequestTarget.path(request).equals(LoginHandler.PATH)) {
        authorization.refused(request, problem.getMessage());
      }
      String why = Problems.whyNotReady(services.status().view());
      return problem.type() == Problem.Type.OUTCOME_UNKNOWN && why != null
          ? new Problem(problem.type(), problem.getMessage() + ": " + why).toResponse()
          : problem.toResponse();
    }
    String id = UUID.randomUUID().toString();
    LOG.error(
        "request failed, error id {}: its client gets 500, and a write may or may not be applied",
        id,
        cause);
    return new Problem(Problem.Type.INTERNAL, "an error was logged under this id: " + id)
        .with("errorId", id)
        .toResponse();
  }
}
