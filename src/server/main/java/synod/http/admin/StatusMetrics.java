package synod.http.admin;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import synod.node.config.NodeConfig;
import synod.node.status.MemberStates;
import synod.node.status.NodeLoad;
import synod.node.status.NodeStatus;
import synod.node.status.NodeStatus.Membership;
import synod.paxos.Role;
import synod.paxos.proposer.Proposer;

/** Gauges of a node's status, read at each scrape. */
final class StatusMetrics {
  private static final double NANOS_PER_SECOND = 1e9;

  private final MeterRegistry registry;
  private final NodeStatus status;
  private final MultiGauge used;
  private final MultiGauge behind;
  private final MultiGauge silent;
  private volatile boolean ready;

  StatusMetrics(MeterRegistry registry, NodeStatus status, NodeConfig config) {
    this.registry = registry;
    this.status = status;
    used = multi("synod.disk.used", "Disk space used in the data directory, by part", "bytes");
    behind =
        multi(
            "synod.acceptor.behind",
            "How far each acceptor lags behind the last chosen slot; reported by the leader",
            "slots");
    silent =
        multi(
            "synod.acceptor.silent",
            "Time since each acceptor last answered; reported by the leader",
            "seconds");
    slots();
    leadership();
    health();
    members();
    queues();
    disk(config.self().name(), config.limits().quotaBytes());
    of(
        "synod.certificate.valid.seconds",
        "How long the node's certificate is still valid; not a number without TLS",
        config::security,
        security ->
            security
                .certificateExpiry()
                .map(end -> (double) Duration.between(Instant.now(), end).toSeconds())
                .orElse(Double.NaN));
    for (Role role : config.self().roles()) {
      Gauge.builder("synod.role.up", status, now -> flag(now.view().isUp(role)))
          .description("1 if the role is up")
          .tag("role", role.label())
          .register(registry);
    }
  }

  /** Updates the readiness gauge and the gauges whose labels can change. */
  void refresh(boolean isReady) {
    ready = isReady;
    used.register(rows("part", status.diskUse().usedBytes(), Long::doubleValue), true);
    Map<String, Proposer.Contact> contacts = status.load().contacts();
    behind.register(rows("acceptor", contacts, Proposer.Contact::slotsBehind), true);
    silent.register(
        rows("acceptor", contacts, contact -> contact.silentNanos() / NANOS_PER_SECOND), true);
  }

  private void slots() {
    view("synod.slot.accepted", "Highest slot accepted here", now -> now.progress().acceptedSlot());
    view(
        "synod.slot.chosen", "Highest slot known to be chosen", now -> now.progress().chosenSlot());
    view("synod.slot.applied", "Last slot applied here", now -> now.appliedSlot());
    view("synod.revision", "The store's revision here", now -> now.revision());
    of(
        "synod.history.bytes",
        "Size of the stored changes, including changes that await deletion",
        status::replica,
        replica -> replica.historyBytes());
  }

  private void leadership() {
    view("synod.leading", "1 if this node leads", now -> flag(now.leading()));
    view("synod.leader.round", "Round of the leader's ballot", now -> now.leader().round());
    view(
        "synod.epoch",
        "How often the members were replaced before the leader's ballot",
        now -> now.leader().epoch());
    view(
        "synod.promised.round",
        "Round of the ballot that the local acceptor promised",
        now -> now.promised().round());
    view(
        "synod.leader.heard",
        "1 if this node has recently heard from a leader with a quorum",
        now -> flag(now.leadership().isHeard()));
  }

  private void health() {
    of("synod.ready", "1 if linearizable requests are served", () -> ready, now -> flag(now));
    view("synod.live", "1 unless a role has failed permanently", now -> flag(now.live()));
    view(
        "synod.removed",
        "1 if this node has been removed from the cluster",
        now -> flag(now.membership() == Membership.REMOVED));
    view(
        "synod.forgotten",
        "1 for an acceptor that lost its data and has no vote",
        now -> flag(now.membership() == Membership.FORGOTTEN));
    view("synod.unreachable", "Members that can't be reached", now -> now.unreachable().size());
    of(
        "synod.replicas.differing",
        "Nodes whose replica was found to differ from this node's",
        status::replica,
        replica -> replica.differing().size());
  }

  private void members() {
    for (MemberStates.State state : MemberStates.State.values()) {
      Gauge.builder(
              "synod.members",
              status,
              now -> now.memberStates().map(all -> (double) all.count(state)).orElse(Double.NaN))
          .description("Members in each state, as this node last found them")
          .tag("state", state.label())
          .register(registry);
    }
  }

  private void queues() {
    load(
        "synod.requests.in.flight",
        "Requests that the gateway has accepted but not answered",
        NodeLoad::requestsInFlight);
    load(
        "synod.requests.waiting",
        "Requests that the gateway has not sent to the leader yet",
        NodeLoad::requestsWaiting);
    load(
        "synod.proposer.queue",
        "Batches that wait for a slot at this node's proposer",
        NodeLoad::submissionsQueued);
    load(
        "synod.slots.in.flight",
        "Slots proposed by this node that are not chosen yet",
        NodeLoad::slotsInFlight);
    load(
        "synod.log.queue",
        "Writes queued for the acceptor's log, excluding writes in progress",
        NodeLoad::writesQueued);
  }

  private void disk(String self, long quotaBytes) {
    load(
        "synod.log.slots",
        "Number of slots from the first to the last in the acceptor's log",
        NodeLoad::slotsInLog);
    view("synod.space.low", "1 while the disk is nearly full", now -> flag(now.lowSpace()));
    of(
        "synod.disk.free.bytes",
        "Free space on the data directory's disk",
        status::diskUse,
        use -> use.freeBytes());
    of(
        "synod.data.bytes",
        "Size of the keys, values and history",
        status::replica,
        replica -> replica.dataBytes());
    load(
        "synod.index.bytes",
        "Estimated heap use of the key index, leases and sessions",
        load -> load.heaps().indexBytes());
    load(
        "synod.index.limit.bytes",
        "Size of the key index at which new keys are refused",
        load -> load.heaps().smallest().indexLimit());
    of(
        "synod.disk.quota.bytes",
        "Maximum size of the data; 0 for no limit",
        () -> quotaBytes,
        quota -> quota);
    of(
        "synod.quota.exceeded",
        "1 while puts are refused because of this node's quota or disk",
        status::overQuota,
        nodes -> flag(nodes.contains(self)));
    of(
        "synod.puts.refused.for",
        "Nodes whose quota or disk makes this gateway refuse puts",
        status::overQuota,
        nodes -> nodes.size());
  }

  private static double flag(boolean on) {
    return on ? 1 : 0;
  }

  private void view(String name, String description, ToDoubleFunction<NodeStatus.View> value) {
    of(name, description, status::view, value);
  }

  private void load(String name, String description, ToDoubleFunction<NodeLoad> value) {
    of(name, description, status::load, value);
  }

  private <T> void of(
      String name, String description, Supplier<T> source, ToDoubleFunction<T> value) {
    Gauge.builder(name, status, unused -> value.applyAsDouble(source.get()))
        .description(description)
        .register(registry);
  }

  private MultiGauge multi(String name, String description, String unit) {
    return MultiGauge.builder(name).description(description).baseUnit(unit).register(registry);
  }

  private static <T> Iterable<MultiGauge.Row<?>> rows(
      String tag, Map<String, T> values, ToDoubleFunction<T> value) {
    return values.entrySet().stream()
        .map(
            entry ->
                MultiGauge.Row.of(
                    Tags.of(tag, entry.getKey()), value.applyAsDouble(entry.getValue())))
        .collect(Collectors.toList());
  }
}
