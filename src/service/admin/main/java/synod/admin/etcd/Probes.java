package synod.admin.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.function.Function.identity;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import synod.access.members.EtcdMembers;
import synod.access.serving.QueryString;
import synod.access.serving.Readiness;
import synod.access.serving.SharedResources;
import synod.api.etcd.rpc.JsonFormat;
import synod.membership.MemberState;
import synod.net.Exchange;
import synod.net.Listener.Service;
import synod.node.advice.MemberAdvice;
import synod.node.config.NodeConfig;
import synod.node.health.NodeMonitor;
import synod.node.health.NotReadyReasons;
import synod.node.state.AuthState;
import synod.node.state.NodeSummary;
import synod.paxos.Role;

/**
 * Serves etcd's {@code /version} and its probes: {@code /livez}, {@code /readyz} and {@code
 * /health}. Liveness depends only on this node, so that a supervisor does not kill the remaining
 * nodes when the quorum is lost or the quota is exceeded. Confined to the event loop.
 */
public final class Probes {
  /** The checks that {@code /livez} and {@code /readyz} consist of. */
  private enum Check {
    DATA_CORRUPTION,
    SERIALIZABLE_READ,
    LINEARIZABLE_READ,
    NON_LEARNER;

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The checks at each path. As in etcd, every check also has a path of its own. */
  private static final Map<String, List<Check>> CHECKS = checksByPath();

  /**
   * Patroni sends an empty JSON object to {@code /version}. A body of this length has no room for
   * an option, so it is discarded without a wait.
   */
  private static final int EMPTY_OBJECT_BYTES = "{}".length();

  private final SharedResources resources;
  private final NodeMonitor monitor;
  private final AuthState access;

  public Probes(SharedResources resources) {
    this.resources = resources;
    monitor = resources.nodeApi().monitor();
    access = resources.nodeApi().monitor().access();
  }

  private static Map<String, List<Check>> checksByPath() {
    Map<String, List<Check>> paths = new HashMap<>();
    paths.put("/livez", List.of(Check.SERIALIZABLE_READ));
    paths.put("/livez/" + Check.SERIALIZABLE_READ.label(), List.of(Check.SERIALIZABLE_READ));
    paths.put("/readyz", List.of(Check.values()));
    for (Check check : Check.values()) {
      paths.put("/readyz/" + check.label(), List.of(check));
    }
    return Map.copyOf(paths);
  }

  /** Whether {@link #handle} serves a path at a port with the given services. */
  public static boolean serves(String path, Set<Service> served) {
    return isProbe(path) || (served.contains(Service.JSON) && path.equals("/version"));
  }

  public static boolean isProbe(String path) {
    return path.equals("/health") || CHECKS.containsKey(path);
  }

  public void handle(Exchange exchange) {
    if (exchange.announcesBody() && exchange.contentLength() != EMPTY_OBJECT_BYTES) {
      text(exchange, 400, "this request takes no body\n");
      return;
    }
    if (isProbe(exchange.path())) {
      probe(exchange);
      return;
    }
    NodeConfig config = resources.nodeApi().config();
    JsonFormat.answer(
        exchange,
        200,
        JsonFormat.object()
            .put("etcdserver", config.etcdVersion())
            .put("etcdcluster", MaintenanceService.clusterVersion(config)));
  }

  /** Answers a probe with 200 or 503. As in etcd, unknown query parameters are ignored. */
  private void probe(Exchange exchange) {
    if (!exchange.method().equals("GET") && !exchange.method().equals("HEAD")) {
      exchange.response().addHeader("Allow", "GET, HEAD");
      text(exchange, 405, "Method Not Allowed\n");
      return;
    }
    Map<String, List<String>> parameters;
    try {
      parameters = QueryString.decode(exchange.target());
    } catch (IllegalArgumentException e) {
      text(exchange, 400, "the query is not correctly percent-encoded\n");
      return;
    }
    List<String> excluded = parameters.getOrDefault("exclude", List.of());
    String path = exchange.path();
    if (path.equals("/health")) {
      health(
          exchange, excluded, parameters.getOrDefault("serializable", List.of()).contains("true"));
      return;
    }
    List<Check> checks = new ArrayList<>(CHECKS.get(path));
    checks.removeIf(check -> excluded.contains(check.label()));
    boolean isLiveness = path.startsWith("/livez");
    boolean isVerbose = parameters.containsKey("verbose");
    if (checks.contains(Check.LINEARIZABLE_READ)) {
      read(exchange, isServed -> report(exchange, checks, isLiveness, isVerbose, isServed));
    } else {
      report(exchange, checks, isLiveness, isVerbose, false);
    }
  }

  private void report(
      Exchange exchange,
      List<Check> checks,
      boolean isLiveness,
      boolean isVerbose,
      boolean isReadServed) {
    StringBuilder lines = new StringBuilder();
    boolean isHealthy = true;
    for (Check check : checks) {
      Optional<String> problem = isLiveness ? monitor.whyNotLive() : problem(check, isReadServed);
      isHealthy &= problem.isEmpty();
      lines.append(
          problem.isEmpty()
              ? "[+]" + check.label() + " ok\n"
              : "[-]" + check.label() + " failed: " + problem.get() + "\n");
    }
    if (isHealthy) {
      text(exchange, 200, isVerbose ? lines + "ok\n" : "ok\n");
    } else {
      text(exchange, 503, lines.toString());
    }
  }

  /** Returns why a readiness check fails; empty if it passes. */
  private Optional<String> problem(Check check, boolean isReadServed) {
    return switch (check) {
      case DATA_CORRUPTION ->
          isCorrupt() ? Optional.of("alarm activated: CORRUPT") : Optional.empty();
      case SERIALIZABLE_READ -> whyNoLocalReads();
      case LINEARIZABLE_READ ->
          isReadServed
              ? Optional.empty()
              : Optional.of(
                  "no leader or no quorum was reached within "
                      + Readiness.DEADLINE.toMillis()
                      + " ms");
      case NON_LEARNER -> whyNoVoter();
    };
  }

  /** A rolling restart waits for the probes, so they fail until this node has its vote. */
  private Optional<String> whyNoVoter() {
    Optional<String> missing = whyUnsettled();
    return missing.isEmpty() && EtcdMembers.isLearner(resources.nodeApi())
        ? Optional.of("not supported for learner")
        : missing;
  }

  private Optional<String> whyUnsettled() {
    MemberState state = monitor.summary().membership();
    return state.kind().isSettled() ? Optional.empty() : MemberAdvice.problem(state);
  }

  private Optional<String> whyNoLocalReads() {
    NodeSummary view = monitor.summary();
    Optional<String> failure = monitor.whyNotLive();
    if (failure.isPresent()) {
      return failure;
    }
    if (view.stopping()) {
      return Optional.of(NotReadyReasons.STOPPING);
    }
    // A node without a gateway serves no reads, so it need not know the users.
    boolean isCurrent = access.hasBeenCurrent() || !view.roles().containsKey(Role.GATEWAY);
    return isCurrent && view.hasCaughtUp()
        ? Optional.empty()
        : Optional.of(NotReadyReasons.NOT_CAUGHT_UP);
  }

  /** Whether this node's learner has stopped because its replica differs from the others. */
  private boolean isCorrupt() {
    return monitor.summary().hasFailed(Role.LEARNER) && !monitor.replica().differing().isEmpty();
  }

  private void health(Exchange exchange, List<String> excluded, boolean isSerializable) {
    if (!monitor.admission().overQuota().isEmpty() && !excluded.contains("NOSPACE")) {
      health(exchange, Optional.of("ALARM NOSPACE"));
    } else if (isCorrupt() && !excluded.contains("CORRUPT")) {
      health(exchange, Optional.of("ALARM CORRUPT"));
    } else if (isSerializable || monitor.summary().membership().kind().isIsolated()) {
      health(exchange, monitor.whyNotLive().map(failure -> "RANGE ERROR:" + failure));
    } else {
      read(
          exchange,
          isServed -> health(exchange, isServed ? whyUnsettled() : Optional.of("RAFT NO LEADER")));
    }
  }

  private static void health(Exchange exchange, Optional<String> problem) {
    boolean isHealthy = problem.isEmpty();
    JsonFormat.answer(
        exchange,
        isHealthy ? 200 : 503,
        JsonFormat.object()
            .put("health", Boolean.toString(isHealthy))
            .put("reason", problem.orElse("")));
  }

  /** Reports whether a linearizable read succeeds and a leader is reachable, as in etcd. */
  private void read(Exchange exchange, Consumer<Boolean> whenDone) {
    // Probes that were cancelled count until the read is done, so that they cannot accumulate.
    if (!exchange.scope().hold(1)) {
      whenDone.accept(false);
      return;
    }
    exchange
        .scope()
        .work(
            () ->
                resources
                    .readiness()
                    .isServing()
                    .thenApplyAsync(identity(), resources.loop()::next),
            (isServed, failure) -> whenDone.accept(isServed));
  }

  private static void text(Exchange exchange, int code, String text) {
    exchange.response().respond(code, "text/plain; charset=utf-8", text.getBytes(UTF_8));
  }
}
