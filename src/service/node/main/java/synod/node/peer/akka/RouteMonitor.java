package synod.node.peer.akka;

import akka.actor.Address;
import akka.actor.typed.ActorSystem;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import synod.logging.Log;
import synod.node.config.AkkaSettings;
import synod.node.health.AkkaStatus;
import synod.node.runtime.NodeContext;
import synod.node.state.NodeHealth;
import synod.node.state.Publisher;

/**
 * Publishes each peer's route in the node's status, and reports a fallback to the channel once it
 * has lasted, or at once if a wrong host causes it. Used only by the {@link AkkaClusterActor}.
 */
final class RouteMonitor {
  private static final Log LOG = Log.of(RouteMonitor.class);

  /** Longer than a restarted node needs to replace its predecessor in the Akka cluster. */
  private static final Duration SUSTAINED = Duration.ofSeconds(45);

  private final NodeContext node;
  private final AkkaRoutes routes;
  private final Publisher<Optional<AkkaStatus>> published;
  private final Address self;
  private final boolean isPortFixed;

  /** The time at which each fallback began, by the peer's ticket, which a restart changes. */
  private Map<Long, Long> fallbackSince = Map.of();

  /** The reason of each lasting fallback that has been logged, by peer. */
  private Map<String, String> logged = Map.of();

  RouteMonitor(
      NodeContext node,
      AkkaRoutes routes,
      Publisher<Optional<AkkaStatus>> published,
      ActorSystem<?> system) {
    this.published = published;
    this.node = node;
    this.routes = routes;
    self = system.address();
    isPortFixed = AkkaSettings.hasFixedPort(system.settings().config());
  }

  /** The status of a node whose port is open, but which does not use it yet. */
  static AkkaStatus starting(ActorSystem<?> system) {
    Address self = system.address();
    boolean isPortFixed = AkkaSettings.hasFixedPort(system.settings().config());
    var health = new NodeHealth.Akka(self.getPort().orElseThrow(), isPortFixed, false, "", null);
    return new AkkaStatus(self.toString(), List.of(), new TreeMap<>(), health);
  }

  void publish(
      List<AkkaPeer> peers,
      AkkaClusterActor.Stage stage,
      List<String> joinedThrough,
      NodeHealth.Nomination nomination) {
    SortedMap<String, AkkaStatus.Route> shown = new TreeMap<>();
    SortedMap<String, String> sustained = new TreeMap<>();
    Map<Long, Long> since = new HashMap<>();
    for (AkkaPeer peer : peers) {
      Route route = routes.routeTo(peer.name());
      if (route != null) {
        shown.put(peer.name(), AkkaStatus.Route.akka(route.inbox().path().toString()));
        continue;
      }
      long began = fallbackSince.getOrDefault(peer.ticket(), node.now());
      Optional<String> wrongHost = peer.whyUnaddressable(node.name(), node.config().self().host());
      String reason = wrongHost.orElseGet(() -> whyNoRoute(stage, peer, node.now() - began));
      shown.put(peer.name(), AkkaStatus.Route.channel(reason));
      since.put(peer.ticket(), began);
      if (wrongHost.isPresent() || node.now() - began >= SUSTAINED.toNanos()) {
        sustained.put(peer.name(), reason);
      }
    }
    fallbackSince = since;
    SortedMap<String, String> news = new TreeMap<>(sustained);
    news.values().removeAll(logged.values());
    if (!news.isEmpty()) {
      LOG.warn("{} {}. {}", node.name(), describe(news), AkkaStatus.REMEDY);
    }
    logged = sustained;
    String fallback = sustained.isEmpty() ? "" : describe(sustained);
    boolean hasJoined =
        stage == AkkaClusterActor.Stage.JOINED
            || (stage == AkkaClusterActor.Stage.JOINING && joinedThrough.contains(node.name()));
    var health =
        new NodeHealth.Akka(
            self.getPort().orElseThrow(), isPortFixed, hasJoined, fallback, nomination);
    published.publishIfChanged(
        Optional.of(new AkkaStatus(self.toString(), joinedThrough, shown, health)));
  }

  private static String describe(SortedMap<String, String> reasons) {
    return "sends to "
        + String.join(", ", reasons.keySet())
        + " through the peer channel instead of Akka, because "
        + reasons.values().stream().distinct().collect(Collectors.joining("; "));
  }

  private String whyNoRoute(AkkaClusterActor.Stage stage, AkkaPeer peer, long nanos) {
    boolean needsCluster = nanos < InboxDirectory.LISTING_TIMEOUT.toNanos();
    if (stage == AkkaClusterActor.Stage.REMOVED) {
      return node.name() + " has been removed from the Akka cluster";
    } else if (needsCluster && stage == AkkaClusterActor.Stage.JOINING) {
      return node.name() + " has not joined the Akka cluster";
    } else if (needsCluster && !peer.hasJoined()) {
      return peer.name() + " is not in the Akka cluster";
    }
    return peer.address()
        + " does not answer or is quarantined"
        + peer.otherSpelling().map(hosts -> ", and " + hosts).orElse("");
  }
}
