package synod.admin.http;

import static synod.access.users.Requirement.ADMIN;
import static synod.access.users.Requirement.BACKUP;
import static synod.access.users.Requirement.BOOTSTRAP;
import static synod.access.users.Requirement.CHAOS;
import static synod.access.users.Requirement.DISCOVER;
import static synod.access.users.Requirement.INSPECT;
import static synod.access.users.Requirement.MEMBERS;
import static synod.access.users.Requirement.METRICS;
import static synod.access.users.Requirement.NONE;
import static synod.api.http.Routes.NO_PARAMETERS;
import static synod.api.http.Routes.TIMEOUT;

import java.util.Set;
import org.slf4j.LoggerFactory;
import synod.access.memory.MemoryBudget;
import synod.access.serving.SharedResources;
import synod.admin.status.RecentSlots;
import synod.admin.status.StatusHandler;
import synod.api.http.Routes;
import synod.api.http.io.Bodies;
import synod.api.http.io.Problem;
import synod.api.http.io.RequestOptions;
import synod.node.NodeApi;

/** The routes of the administration and the monitoring. */
public final class AdminRoutes {
  private final Routes routes;
  private final SharedResources shared;
  private final NodeApi nodeApi;
  private final RequestOptions options;
  private final Bodies bodies;

  private AdminRoutes(Routes routes, SharedResources shared) {
    this.routes = routes;
    this.shared = shared;
    nodeApi = shared.nodeApi();
    options = routes.options();
    bodies = new Bodies(shared.limits());
  }

  /** Returns the routes of the store, and these. */
  public static Routes withStore(SharedResources shared, Metrics metrics, RecentSlots recent) {
    AdminRoutes admin = new AdminRoutes(new Routes(shared), shared);
    admin.addAdministration();
    admin.addStatus(recent);
    admin.addMonitoring(metrics, shared.pools().metrics());
    return admin.routes;
  }

  private void addAdministration() {
    LeaderHandler leader = new LeaderHandler(nodeApi, options);
    routes.at("/v1/leader").on("POST", ADMIN, leader::handle, Set.of("node", "timeout"));
    MembersHandler members = new MembersHandler(shared, bodies, options);
    routes
        .at("/v1/members")
        .onRead(DISCOVER, members::get, TIMEOUT)
        .on("PUT", new Routes.Route(MEMBERS, members::put, TIMEOUT, Set.of("If-Match"), true));
    routes.at("/v1/bootstrap").on("POST", BOOTSTRAP, members::bootstrap, TIMEOUT);
    routes
        .at("/v1/finalize")
        .on("POST", MEMBERS, new FinalizeHandler(nodeApi, options)::handle, TIMEOUT);
    routes.at("/v1/health").onRead(METRICS, members::health, TIMEOUT);
    SnapshotHandler snapshot = new SnapshotHandler(shared, options);
    routes.at("/v1/snapshot").on("GET", BACKUP, snapshot::handle, Set.of("consistency", "timeout"));
    routes
        .at("/v1/log-level")
        .onRead(INSPECT, (request, target) -> logLevels().get(), NO_PARAMETERS)
        .on("PUT", ADMIN, (request, target) -> logLevels().set(target), Set.of("logger", "level"));
    ChaosHandler chaos = new ChaosHandler(nodeApi, bodies);
    routes
        .at("/v1/chaos")
        .onRead(CHAOS, chaos::get, Set.of("node"))
        .onBody("PUT", CHAOS, chaos::configure, Set.of("node"));
    routes.at("/v1/chaos/kill").onBody("POST", CHAOS, chaos::kill, Set.of("node"));
    routes.at("/v1/chaos/restart").onBody("POST", CHAOS, chaos::restart, Set.of("node"));
  }

  private void addStatus(RecentSlots recent) {
    StatusHandler status = new StatusHandler(nodeApi, recent, options);
    routes.at("/v1/status").onRead(INSPECT, status::status, NO_PARAMETERS);
    routes.at("/v1/digest").onRead(INSPECT, status::digest, TIMEOUT);
  }

  private void addMonitoring(Metrics metrics, MemoryBudget budget) {
    MonitoringHandler monitoring = new MonitoringHandler(shared, metrics, budget, options);
    routes.at("/health/live").onRead(NONE, monitoring::live, NO_PARAMETERS);
    routes.at("/health/ready").onRead(NONE, monitoring::ready, NO_PARAMETERS);
    routes.at("/metrics").onRead(METRICS, monitoring::metrics, NO_PARAMETERS);
    OpenApiHandler description = new OpenApiHandler(nodeApi.threads().blocking(), shared.loop());
    routes.at("/openapi.json").onRead(NONE, description::handle, NO_PARAMETERS);
  }

  /**
   * Loads Logback's classes lazily, because an application that embeds a node may not include
   * Logback.
   */
  private static LogLevelHandler logLevels() {
    String log = LoggerFactory.getILoggerFactory().getClass().getName();
    if (!log.startsWith("ch.qos.logback.")) {
      throw new Problem(
          Problem.Type.NOT_FOUND,
          "only Logback's levels can be set here, and this node logs with " + log);
    }
    return new LogLevelHandler();
  }
}
