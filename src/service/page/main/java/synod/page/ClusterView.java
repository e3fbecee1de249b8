package synod.page;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.admin.status.StatusJson;
import synod.api.http.io.Json;
import synod.logging.Log;
import synod.model.bytes.CodecException;
import synod.node.NodeApi;
import synod.node.admin.LiveView;
import synod.node.health.AkkaStatus;
import synod.node.health.ClusterHealth;
import synod.node.health.NodeEvents;
import synod.node.peer.channel.PeerTraffic;
import synod.node.state.NodeSummary;
import synod.paxos.proposer.Proposer;

/**
 * A live view of the whole cluster for this node's event readers. The view reports this node's
 * events to the other nodes, and merges the reports of all nodes. While there are no readers,
 * nothing is collected, sent or kept, except the latest rare events, the recent load and, on a
 * verbose node, the latest writes.
 */
public final class ClusterView implements LiveView, AutoCloseable {
  private static final Log LOG = Log.of(ClusterView.class);

  /**
   * How long events are still collected after the last reader disconnects, so that the reader can
   * reconnect and resume.
   */
  private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(15);

  /**
   * Interval at which the status is repeated, so that a new reader finds it among the recent
   * events.
   */
  private static final long STATUS_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long RATES_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * Minimum interval between deliveries of events that do not report a failure. Events are batched
   * because each delivery has a high fixed cost.
   */
  private static final long PACE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final long KEEP_ALIVE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * Time without a report after which readers are notified. Twice the keep-alive interval. Silence
   * does not mean that the node is down: the peers' connections in the progress events show that.
   */
  private static final long SILENT_NANOS = TimeUnit.MILLISECONDS.toNanos(1300);

  private final NodeApi nodeApi;
  private final EventCollector collector;
  private final ClusterFeed feed = new ClusterFeed(PACE_NANOS);
  private final Function<byte[], CompletionStage<byte[]>> orders;

  // State used only on the relay's thread

  private final Map<String, Long> heard = new HashMap<>();
  private final Set<String> silent = new HashSet<>();
  private final Set<String> unreadable = new HashSet<>();
  private final List<StreamEvent> progress = new ArrayList<>();
  private @Nullable NodeSummary lastStatus;
  private Map<String, AkkaStatus.Route> lastRoutes = Map.of();
  private Optional<ClusterHealth> lastHealth = Optional.empty();
  private long lastStatusAt;
  private long ratesAt;
  private boolean hasLocalWatchers;

  // State shared with the readers

  private int readers;
  private boolean watching;
  private long idleSince;

  /**
   * @param orders executes requests from other nodes
   */
  public ClusterView(NodeApi nodeApi, Function<byte[], CompletionStage<byte[]>> orders) {
    this.nodeApi = nodeApi;
    this.orders = orders;
    collector = new EventCollector(nodeApi.monitor().events(), NodeEvents::keepsWrites);
    nodeApi.admin().openLiveView(this);
  }

  ClusterFeed feed() {
    return feed;
  }

  /** Records the latency of operations on keys or leases. */
  public void answered(long nanos, int operations) {
    collector.load().answered(nanos, operations);
  }

  /** Adds a reader. */
  synchronized void join() {
    readers++;
    if (!watching) {
      watching = true;
      feed.restart();
      nodeApi.admin().watchLiveView(true);
    }
  }

  /** Removes a reader. */
  synchronized void leave() {
    if (--readers == 0) {
      idleSince = System.nanoTime();
    }
  }

  synchronized int readers() {
    return readers;
  }

  @Override
  public void watched(boolean anywhere, boolean here) {
    long now = System.nanoTime();
    if (here && !hasLocalWatchers) {
      heard.clear();
      silent.clear();
      nodeApi.monitor().members().nodes().forEach(node -> heard.put(node.name(), now));
    }
    hasLocalWatchers = here;
    lastStatus = null;
    ratesAt = now;
    progress.clear();
    collector.watched(anywhere, here);
  }

  @Override
  public void askedForProgress(long moment) {
    NodeSummary view = nodeApi.monitor().summary();
    ObjectNode json = EventJson.head("progress", name());
    json.putPOJO("slots", StatusJson.Slots.of(view)).put("revision", view.revision());
    ObjectNode heartbeats = json.putObject("heartbeats");
    Map<String, PeerTraffic> peers = nodeApi.monitor().peers();
    ArrayNode connected = json.putArray("connected");
    peers.forEach(
        (peer, traffic) -> {
          heartbeats.put(peer, traffic.receivedHeartbeats());
          if (traffic.isConnected()) {
            connected.add(peer);
          }
        });
    progress.add(StreamEvent.of(json.put("moment", moment)));
  }

  @Override
  public byte[] report() {
    List<StreamEvent> news = collector.drain();
    long now = System.nanoTime();
    NodeSummary view = nodeApi.monitor().summary();
    Map<String, AkkaStatus.Route> routes = nodeApi.monitor().routes();
    Optional<ClusterHealth> health = nodeApi.monitor().health();
    if (lastStatus == null
        || !view.equalsIgnoringProgress(lastStatus)
        || !routes.equals(lastRoutes)
        || !health.equals(lastHealth)
        || now - lastStatusAt >= STATUS_NANOS) {
      lastStatus = view;
      lastRoutes = routes;
      lastHealth = health;
      lastStatusAt = now;
      news.add(status());
    }
    nodeApi.monitor().proposerLoad().electionTimer().map(this::timer).ifPresent(news::add);
    news.addAll(progress);
    news.addAll(collector.load().news(name()));
    progress.clear();
    if (now - ratesAt >= RATES_NANOS) {
      news.add(collector.rates(name(), TimeUnit.NANOSECONDS.toMillis(now - ratesAt)));
      ratesAt = now;
    }
    return StreamEvent.encode(news);
  }

  @Override
  public byte[] past() {
    List<StreamEvent> state = new ArrayList<>(List.of(status()));
    state.addAll(collector.load().history(name()));
    List<StreamEvent> past =
        new ArrayList<>(collector.past(MAX_BYTES - StreamEvent.encode(state).length));
    past.addAll(state);
    return StreamEvent.encode(past);
  }

  @Override
  public void received(String from, byte[] report) {
    heard.put(from, System.nanoTime());
    if (silent.remove(from)) {
      feed.forgetNumbers(from);
      feed.publish(List.of(about(from, "heard")));
    }
    try {
      feed.publish(StreamEvent.decode(from, report));
    } catch (CodecException e) {
      if (unreadable.add(from)) {
        LOG.warn(
            "the event report from {} cannot be read, so the live page omits it; the store isn't affected: {}",
            from,
            e.getMessage());
      }
    }
  }

  @Override
  public void tick() {
    long now = System.nanoTime();
    heard.forEach(
        (node, at) -> {
          if (now - at > SILENT_NANOS && !node.equals(name()) && silent.add(node)) {
            feed.publish(List.of(about(node, "silent")));
          }
        });
    feed.answerDue();
    feed.release(KEEP_ALIVE_NANOS);
    synchronized (this) {
      if (watching && readers == 0 && now - idleSince > LINGER_NANOS) {
        watching = false;
        nodeApi.admin().watchLiveView(false);
      }
    }
  }

  @Override
  public CompletionStage<byte[]> answer(byte[] request) {
    return orders.apply(request);
  }

  @Override
  public void close() {
    feed.end();
    collector.close();
  }

  private String name() {
    return nodeApi.config().self().name();
  }

  private StreamEvent status() {
    ObjectNode status = Json.mapper().valueToTree(StatusJson.of(nodeApi, List.of()));
    // Omit these fields; clients request them once from /v1/status.
    status.remove(List.of("config", "recentSlots"));
    ObjectNode json = EventJson.head("status", name());
    json.set("status", status);
    return StreamEvent.of(json);
  }

  private StreamEvent timer(Proposer.ElectionTimer timer) {
    long remaining = Math.max(0, timer.deadline() - System.nanoTime());
    return StreamEvent.of(
        EventJson.head("timer", name())
            .put("phase", label(timer.phase()))
            .put("timeoutMillis", TimeUnit.NANOSECONDS.toMillis(timer.deadline() - timer.since()))
            .put("remainingMillis", TimeUnit.NANOSECONDS.toMillis(remaining)));
  }

  /** An event that this node reports about another node. */
  private StreamEvent about(String node, String kind) {
    return StreamEvent.of(EventJson.head(kind, node).put("by", name()));
  }

  /** Returns a phase's name in the events, which is part of the HTTP API. */
  private static String label(Proposer.Phase phase) {
    return switch (phase) {
      case FOLLOWING -> "following";
      case PRE_CAMPAIGN -> "asking";
      case CAMPAIGN -> "preparing";
      case LEADING -> "leading";
    };
  }
}
