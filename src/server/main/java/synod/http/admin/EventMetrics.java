package synod.http.admin;

import static java.util.Objects.requireNonNull;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import synod.concurrent.LatencyHistogram;
import synod.model.Reason;
import synod.node.status.NodeEvent;
import synod.paxos.Ballot;
import synod.paxos.ProtocolEvent;
import synod.paxos.Role;

/**
 * Counts a node's events. Events are emitted at most once per batch of requests. Called on the
 * threads of the node's actors.
 */
final class EventMetrics {
  private final MeterRegistry registry;
  private final Map<Role, Counter> stops;
  private final Map<Role, Counter> failures;
  private final Map<Role, Counter> resumes;
  private final Map<Role, Counter> repeated;
  private final Map<Reason, Counter> refused;
  private final Map<NodeEvent.Repair, Counter> repairs;
  private final Counter unknown;
  private final DistributionSummary writes;
  private final DistributionSummary reads;
  private final LatencyHistogram chosen = new LatencyHistogram();
  private final DistributionSummary slotBytes;
  private final LatencyHistogram flushes = new LatencyHistogram();
  private final DistributionSummary flushRecords;

  /**
   * Counters for the events that need only a count, by event class. Not modified after
   * construction.
   */
  private final Map<Class<?>, Counter> plain = new HashMap<>();

  private Ballot leader = Ballot.NONE;
  private long leaderChanges;

  EventMetrics(MeterRegistry registry) {
    this.registry = registry;
    addPlainCounters();
    stops = byRole("synod.role.stops", "Times that chaos stopped the role");
    failures = byRole("synod.role.failures", "Unexpected failures of the role");
    resumes = byRole("synod.role.resumes", "Restarts of the role");
    repeated =
        counters(
            "synod.messages.repeated",
            "Messages resent because no answer arrived in time",
            "role",
            List.of(Role.GATEWAY, Role.PROPOSER),
            Role::label);
    refused =
        counters(
            "synod.requests.refused",
            "Requests that the gateway refused without executing them",
            "reason",
            List.of(Reason.values()),
            reason -> reason.name().toLowerCase(Locale.ROOT));
    repairs =
        counters(
            "synod.repairs",
            "Times that this node got its vote: disk_replaced after it lost its data, member_added as a new member",
            "kind",
            List.of(NodeEvent.Repair.values()),
            NodeEvent.Repair::label);
    unknown =
        counter("etcd.server.proposals.failed", "Writes that timed out with an unknown outcome");
    writes = batches("write");
    reads = batches("read");
    slotBytes =
        DistributionSummary.builder("synod.slot.bytes")
            .description("Sizes of the values chosen while this node was the leader")
            .serviceLevelObjectives(0x1p8, 0x1p10, 0x1p12, 0x1p14, 0x1p16, 0x1p18, 0x1p20)
            .register(registry);
    flushRecords =
        DistributionSummary.builder("synod.log.flush.records")
            .description("Records made durable per write of the acceptor's log")
            .serviceLevelObjectives(1, 2, 4, 8, 16, 32, 64)
            .register(registry);
  }

  private void addPlainCounters() {
    countEach(
        NodeEvent.MessageRefused.class,
        "synod.messages.refused",
        "Messages from nodes of another cluster or with a different configuration");
    countEach(
        NodeEvent.LongTurn.class,
        "synod.turns.long",
        "Times that the roles' thread was busy for 100 ms or more");
    countEach(
        NodeEvent.SnapshotFailed.class,
        "synod.snapshots.failed",
        "Snapshots that the learner failed to take");
    countEach(
        ProtocolEvent.PreCampaignStarted.class,
        "synod.precampaigns",
        "Times that this node timed out waiting for the leader");
    countEach(
        ProtocolEvent.CampaignStarted.class, "synod.campaigns", "Ballots prepared by this node");
    countEach(ProtocolEvent.LeaderElected.class, "synod.elections", "Elections won by this node");
    countEach(
        ProtocolEvent.SteppedDown.class,
        "synod.step.downs",
        "Times that this node stepped down as leader or candidate");
    countEach(
        ProtocolEvent.BallotRejected.class,
        "synod.ballots.rejected",
        "Lower ballots refused by the local acceptor");
    countEach(
        ProtocolEvent.EntryAccepted.class,
        "synod.entries.accepted",
        "Entries made durable by the local acceptor");
    countEach(
        ProtocolEvent.CatchingUp.class,
        "synod.catch.ups",
        "Times that the learner asked other nodes for missing slots");
    countEach(
        ProtocolEvent.SnapshotTaken.class,
        "synod.snapshots.taken",
        "Snapshots taken by the learner");
    countEach(
        ProtocolEvent.SnapshotFetched.class,
        "synod.snapshots.fetched",
        "Snapshot downloads that the learner started");
    countEach(
        ProtocolEvent.SnapshotDropped.class,
        "synod.snapshots.dropped",
        "Snapshot downloads that the learner abandoned");
    countEach(
        ProtocolEvent.SnapshotInstalled.class,
        "synod.snapshots.installed",
        "Downloaded snapshots that the learner installed");
  }

  private void countEach(Class<?> event, String name, String description) {
    plain.put(event, counter(name, description));
  }

  private void countPlain(Object event) {
    Counter counter = plain.get(event.getClass());
    if (counter != null) {
      counter.increment();
    }
  }

  void count(NodeEvent event) {
    countPlain(event);
    if (event instanceof NodeEvent.Protocol step) {
      count(step);
    } else if (event instanceof NodeEvent.LogFlushed flush) {
      flushes.record(flush.nanos());
      flushRecords.record(flush.records());
    } else if (event instanceof NodeEvent.BatchSent batch) {
      (batch.writes() ? writes : reads).record(batch.requests());
    } else if (event instanceof NodeEvent.RequestsUnserved unserved) {
      unserved
          .refused()
          .forEach((reason, number) -> requireNonNull(refused.get(reason)).increment(number));
      unknown.increment(unserved.unknown());
    } else if (event instanceof NodeEvent.Repaired repaired) {
      requireNonNull(repairs.get(repaired.kind())).increment();
    } else if (event instanceof NodeEvent.RoleStopped stopped) {
      requireNonNull(stops.get(stopped.role())).increment();
    } else if (event instanceof NodeEvent.RoleFailed failed) {
      requireNonNull(failures.get(failed.role())).increment();
    } else if (event instanceof NodeEvent.RoleFailedForGood failed) {
      requireNonNull(failures.get(failed.role())).increment();
    } else if (event instanceof NodeEvent.RoleResumed resumed && resumed.incarnation() > 1) {
      requireNonNull(resumes.get(resumed.role())).increment();
    }
  }

  private void count(NodeEvent.Protocol step) {
    ProtocolEvent event = step.event();
    countPlain(event);
    if (event instanceof ProtocolEvent.SlotChosen slot) {
      chosen.record(TimeUnit.MICROSECONDS.toNanos(slot.micros()));
      slotBytes.record(slot.bytes());
    } else if (event instanceof ProtocolEvent.MessagesRepeated again) {
      requireNonNull(repeated.get(step.role())).increment(again.messages());
    } else if (event instanceof ProtocolEvent.LeaderElected elected) {
      countLeader(elected.ballot());
    } else if (event instanceof ProtocolEvent.LeaderObserved observed) {
      countLeader(observed.ballot());
    }
  }

  /** Counts a leader's ballot if it is new, and returns the number of leaders so far. */
  private synchronized long countLeader(Ballot ballot) {
    if (ballot.isAbove(leader)) {
      leader = ballot;
      leaderChanges++;
    }
    return leaderChanges;
  }

  /**
   * Adds the metrics that are not kept in the registry.
   *
   * @param knownLeader the leader in the node's status. A node without a proposer gets no events
   *     about leaders, and therefore counts at most one change per scrape
   */
  void addTo(Scrape scrape, Ballot knownLeader) {
    scrape.counter(
        "etcd_server_leader_changes_seen",
        "New leaders that this node has seen, including the first",
        countLeader(knownLeader));
    scrape.histogram(
        "synod_slots_chosen_seconds",
        "Time from a slot's first accept request until a quorum has accepted; only at the leader",
        chosen);
    scrape.histogram(
        "etcd_disk_wal_fsync_duration_seconds", "Duration of log writes, including fsync", flushes);
  }

  private DistributionSummary batches(String kind) {
    return DistributionSummary.builder("synod.batch.requests")
        .description("Number of requests in each batch that the gateway sent to the leader")
        .tag("kind", kind)
        .serviceLevelObjectives(1, 4, 16, 64, 256, 1024)
        .register(registry);
  }

  private Counter counter(String name, String description) {
    return Counter.builder(name).description(description).register(registry);
  }

  private Map<Role, Counter> byRole(String name, String description) {
    return counters(name, description, "role", Arrays.asList(Role.values()), Role::label);
  }

  private <T> Map<T, Counter> counters(
      String name,
      String description,
      String tag,
      Collection<T> values,
      Function<T, String> label) {
    return values.stream()
        .collect(
            Collectors.toMap(
                Function.identity(),
                value ->
                    Counter.builder(name)
                        .description(description)
                        .tag(tag, label.apply(value))
                        .register(registry)));
  }
}
