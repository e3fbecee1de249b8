package synod.http.admin;

import io.prometheus.metrics.model.snapshots.Labels;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import synod.concurrent.LatencyHistogram;
import synod.membership.Members;
import synod.node.health.AkkaStatus;
import synod.node.health.LimitUse;
import synod.node.health.NodeMonitor;
import synod.node.health.Refusal;
import synod.node.peer.channel.PeerTraffic;
import synod.server.members.EtcdMembers;
import synod.server.metrics.ClientTraffic;
import synod.server.metrics.HttpCounts;
import synod.server.metrics.RpcCounts;

/** The metrics of a node's traffic with clients and peers. */
final class TrafficMetrics {
  /** The names of the gRPC status codes, by number. */
  private static final List<String> CODES =
      List.of(
          ("OK Canceled Unknown InvalidArgument DeadlineExceeded NotFound AlreadyExists"
                  + " PermissionDenied ResourceExhausted FailedPrecondition Aborted OutOfRange"
                  + " Unimplemented Internal Unavailable DataLoss Unauthenticated")
              .split(" "));

  private TrafficMetrics() {}

  static void addClients(Scrape scrape, ClientTraffic traffic) {
    scrape.histogram(
        "synod_operations_seconds",
        "Duration of the operations on keys and leases that arrived through gRPC, JSON or HTTP. Operations in a batch are counted separately",
        traffic.operations());
    Map<Labels, LatencyHistogram> http = new HashMap<>();
    for (HttpCounts.Series series : traffic.http().series()) {
      http.put(
          Labels.of("resource", series.resource().name().toLowerCase(Locale.ROOT))
              .add("method", series.method())
              .add("status", Integer.toString(series.status())),
          series.latency());
    }
    scrape.histogram(
        "synod_http_requests_seconds",
        "Time from the arrival of an HTTP request to the start of its response",
        http);
    scrape.gauge(
        "etcd_debugging_mvcc_watcher_total",
        "Open watches of gRPC, JSON and HTTP clients, including those of lock waiters",
        traffic.watches().get());
    scrape.counter(
        "etcd_network_client_grpc_received_bytes",
        "Size of the requests of gRPC and JSON clients",
        traffic.rpcBytesReceived().get());
    scrape.counter(
        "etcd_network_client_grpc_sent_bytes",
        "Size of the responses to gRPC and JSON clients",
        traffic.rpcBytesSent().get());
    addRpcs(scrape, traffic.rpcs());
  }

  static void addLimits(Scrape scrape, LimitUse limits) {
    Map<Labels, Long> used = new HashMap<>();
    Map<Labels, Long> sizes = new HashMap<>();
    limits
        .gauges()
        .forEach(
            (limit, gauge) -> {
              used.put(Labels.of("limit", limit.label()), gauge.used().getAsLong());
              sizes.put(Labels.of("limit", limit.label()), gauge.size());
            });
    Map<Labels, Long> refusals = new HashMap<>();
    for (Refusal each : Refusal.values()) {
      refusals.put(
          Labels.of("limit", each.limit().label(), "reason", each.reason()), limits.count(each));
    }
    scrape.gauge(
        "synod_client_limit_used",
        "Use of each limit on clients: a count for connections and gateway, and otherwise bytes",
        used);
    scrape.gauge("synod_client_limit_size", "Size of each limit on clients", sizes);
    Map<Labels, Long> waiting = new HashMap<>();
    limits
        .queues()
        .forEach(
            (limit, queue) -> waiting.put(Labels.of("limit", limit.label()), queue.getAsLong()));
    scrape.gauge("synod_client_limit_waiting", "Requests that wait for memory, by limit", waiting);
    scrape.counter(
        "synod_client_refusals",
        "Refusals and evictions of clients, by limit and reason",
        refusals);
  }

  /**
   * Adds the gRPC metrics. Once a method has been called, it has a series for every status code, so
   * that Prometheus sees the first error as an increase. Unused methods have only two series.
   */
  private static void addRpcs(Scrape scrape, List<ClientTraffic.Rpc> rpcs) {
    Map<Labels, Long> started = new HashMap<>();
    Map<Labels, Long> handled = new HashMap<>();
    Map<Labels, LatencyHistogram> latencies = new HashMap<>();
    for (ClientTraffic.Rpc rpc : rpcs) {
      RpcCounts counts = rpc.counts();
      Labels labels =
          Labels.of(
              "grpc_service", rpc.service(), "grpc_method", rpc.method(), "grpc_type", rpc.type());
      int codes = counts.started() > 0 ? CODES.size() : 1;
      for (int code = 0; code < codes; code++) {
        handled.put(labels.add("grpc_code", CODES.get(code)), counts.handled(code));
      }
      // Read this counter last, so that a scrape never shows more finished than started calls.
      started.put(labels, counts.started());
      if (counts.latency().sum() > 0) {
        latencies.put(labels, counts.latency());
      }
    }
    scrape.counter("grpc_server_started", "Calls that gRPC and JSON clients started", started);
    scrape.counter("grpc_server_handled", "Calls that have ended, by status", handled);
    scrape.histogram(
        "grpc_server_handling_seconds",
        "Duration of unary calls, except Lock and Campaign, which wait for other clients",
        latencies);
  }

  static void addPeers(Scrape scrape, Members members, Map<String, PeerTraffic> peers) {
    scrape.counter(
        "etcd_network_peer_sent_bytes",
        "Size of the messages sent to each peer, by member ID",
        byMember("To", members, peers, PeerTraffic::sentBytes));
    scrape.counter(
        "etcd_network_peer_received_bytes",
        "Size of the messages received from each peer, by member ID",
        byMember("From", members, peers, PeerTraffic::receivedBytes));
    scrape.counter(
        "etcd_network_peer_sent_failures",
        "Messages that were dropped because the peer was disconnected or too slow",
        byMember("To", members, peers, PeerTraffic::droppedMessages));
    scrape.histogram(
        "etcd_network_peer_round_trip_time_seconds",
        "Round-trip time of the pings to each peer, which are sent twice a second",
        byMember("To", members, peers, PeerTraffic::roundTrips));
  }

  static void addRoutes(Scrape scrape, NodeMonitor monitor) {
    Map<String, AkkaStatus.Route> routes = monitor.routes();
    Map<Labels, Long> routed = new HashMap<>();
    Map<Labels, Long> sent = new HashMap<>();
    for (Map.Entry<String, PeerTraffic> each : monitor.peers().entrySet()) {
      Labels peer = Labels.of("peer", each.getKey());
      AkkaStatus.Route route = routes.get(each.getKey());
      routed.put(peer, route != null && route.usesAkka() ? 1L : 0L);
      sent.put(peer.add("route", "akka"), each.getValue().akkaMessages());
      sent.put(peer.add("route", "channel"), each.getValue().channelMessages());
    }
    scrape.gauge(
        "synod_peer_uses_akka",
        "1 if small Paxos messages reach the peer through Akka, and 0 if they take the peer channel",
        routed);
    scrape.counter(
        "synod_peer_messages",
        "Paxos messages sent to each peer, by route (akka or channel)",
        sent);
  }

  private static <T> Map<Labels, T> byMember(
      String label,
      Members members,
      Map<String, PeerTraffic> peers,
      Function<PeerTraffic, T> value) {
    Map<Labels, T> series = new HashMap<>();
    peers.forEach(
        (name, peer) ->
            series.put(
                Labels.of(label, Long.toHexString(EtcdMembers.id(members, name))),
                value.apply(peer)));
    return series;
  }
}
