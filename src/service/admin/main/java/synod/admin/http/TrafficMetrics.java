package synod.admin.http;

import io.prometheus.metrics.model.snapshots.Labels;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import synod.access.members.EtcdMembers;
import synod.access.metrics.ClientTraffic;
import synod.membership.Members;
import synod.node.health.AkkaStatus;
import synod.node.health.LimitUse;
import synod.node.health.NodeMonitor;
import synod.node.health.Refusal;
import synod.node.peer.channel.PeerTraffic;

/** The metrics of a node's traffic with clients and peers. */
final class TrafficMetrics {
  private TrafficMetrics() {}

  static void addClients(Scrape scrape, ClientTraffic traffic) {
    traffic.collect().forEach(scrape::add);
    scrape.gauge(
        "etcd_debugging_mvcc_watcher_total",
        "Open watches of gRPC and JSON clients, including those of lock waiters",
        traffic.watches().get());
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
        "Use of each limit on clients: bytes for the limits on memory, and otherwise a count",
        used);
    scrape.gauge("synod_client_limit_size", "Size of each limit on clients", sizes);
    Map<Labels, Long> waiting = new HashMap<>();
    limits
        .queues()
        .forEach(
            (limit, queue) -> waiting.put(Labels.of("limit", limit.label()), queue.getAsLong()));
    scrape.gauge("synod_client_limit_waiting", "Requests or watches that wait, by limit", waiting);
    scrape.counter(
        "synod_client_refusals",
        "Refusals and evictions of clients, by limit and reason",
        refusals);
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
    scrape.histograms(byMember("To", members, peers, PeerTraffic::roundTrips));
  }

  static void addRoutes(Scrape scrape, NodeMonitor monitor) {
    Map<String, AkkaStatus.Route> routes = monitor.routes();
    Map<Labels, Long> routed = new HashMap<>();
    Map<Labels, Long> sent = new HashMap<>();
    Map<Labels, Long> misrouted = new HashMap<>();
    for (Map.Entry<String, PeerTraffic> each : monitor.peers().entrySet()) {
      Labels peer = Labels.of("peer", each.getKey());
      AkkaStatus.Route route = routes.get(each.getKey());
      routed.put(peer, route != null && route.usesAkka() ? 1L : 0L);
      sent.put(peer.add("route", "akka"), each.getValue().akkaMessages());
      sent.put(peer.add("route", "channel"), each.getValue().channelMessages());
      misrouted.put(peer, each.getValue().misroutedMessages());
    }
    scrape.counter(
        "synod_peer_misrouted_messages",
        "Paxos messages from each peer that were dropped because they were sent to the wrong role",
        misrouted);
    scrape.gauge(
        "synod_peer_uses_akka",
        "1 if small Paxos messages reach the peer through Akka, and 0 if they take the peer channel",
        routed);
    scrape.counter(
        "synod_peer_messages",
        "Paxos messages sent to each peer, by route (akka or channel), without heartbeats and progress reports",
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
