package synod.admin.http;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import synod.model.Reason;
import synod.node.health.NodeEvent;
import synod.node.metrics.Instruments;
import synod.paxos.Ballot;
import synod.paxos.ProtocolEvent;
import synod.paxos.Role;

/**
 * Counts a node's events. Events are emitted at most once per batch of requests. Called on the
 * threads of the node's actors.
 *
 * <p>A metric either shows a current value, such as the applied slot, or counts events, such as
 * elections. For a current value, add a gauge to {@code StatusMetrics}. For events, add a counter
 * or a histogram to this class.
 *
 * <p>If the event does not exist yet, add it to {@code NodeEvent} or {@code ProtocolEvent}. An
 * event that is only counted implements {@code Tally}. Add any other event to {@code EventLogger},
 * {@code EventJson} and the events in docs/reference/http.md as well.
 *
 * <p>Regenerate docs/reference/metrics.md with {@code scripts/test -Dtest=OperationsDocIT
 * -Ddocs.update}. Each alert in {@code docs/operate/alerts.yml} needs a section in
 * docs/operate/alerts.md.
 */
final class EventMetrics {
  private final PrometheusRegistry registry = new PrometheusRegistry();

  private final Counter stops;
  private final Counter failures;
  private final Counter resumes;
  private final Counter retransmitted;
  private final Counter dropped;
  private final Counter refused;
  private final Counter repairs;
  private final Counter unknown;
  private final Counter roleLoopStalls =
      counter("synod_turns_long", "Times that the roles' thread was busy for 100 ms or more");
  private final Counter clientLoopStalls =
      counter(
          "synod_client_turns_long", "Times that the clients' thread was busy for 100 ms or more");
  private final Histogram batches =
      Instruments.histogram(
              "synod_batch_requests",
              "Number of requests in each batch of writes or round of reads",
              1,
              4,
              16,
              64,
              256,
              1024)
          .labelNames("kind")
          .register(registry);
  private final Histogram chosen =
      Instruments.durations(
              "synod_slots_chosen_seconds",
              "Time from a slot's first accept request until a quorum has accepted; only at the leader")
          .register(registry);
  private final Histogram slotBytes =
      Instruments.histogram(
              "synod_slot_bytes",
              "Sizes of the values chosen while this node was the leader",
              1 << 8,
              1 << 10,
              1 << 12,
              1 << 14,
              1 << 16,
              1 << 18,
              1 << 20)
          .register(registry);
  private final Histogram flushes =
      Instruments.durations(
              "etcd_disk_wal_fsync_duration_seconds", "Duration of log writes, including fsync")
          .register(registry);
  private final Histogram flushRecords =
      Instruments.histogram(
              "synod_log_flush_records",
              "Records made durable per write of the acceptor's log",
              1,
              2,
              4,
              8,
              16,
              32,
              64)
          .register(registry);

  /**
   * Counters for the events that need only a count, by event class. Not modified after
   * construction.
   */
  private final Map<Class<?>, Counter> plain = new HashMap<>();

  private Ballot leader = Ballot.NONE;
  private long leaderChanges;

  EventMetrics() {
    addPlainCounters();
    List.of("write", "read").forEach(batches::initLabelValues);
    stops = byRole("synod_role_stops", "Times that chaos stopped the role");
    failures = byRole("synod_role_failures", "Unexpected failures of the role");
    resumes = byRole("synod_role_resumes", "Restarts of the role");
    retransmitted =
        counters(
            "synod_messages_repeated",
            "Messages resent because no answer arrived in time",
            "role",
            List.of(Role.GATEWAY, Role.PROPOSER),
            Role::label);
    dropped =
        counters(
            "synod_role_messages_dropped",
            "Messages that the role dropped because too many were waiting for its disk",
            "role",
            List.of(Role.ACCEPTOR, Role.LEARNER),
            Role::label);
    refused =
        counters(
            "synod_requests_refused",
            "Requests that the gateway refused without executing them",
            "reason",
            List.of(Reason.INVALID, Reason.OVERLOADED, Reason.QUOTA_EXCEEDED, Reason.UNAVAILABLE),
            reason -> reason.name().toLowerCase(Locale.ROOT));
    repairs =
        counters(
            "synod_repairs",
            "Times that this node got its vote: disk_replaced after it lost its data, member_added as a new member",
            "kind",
            List.of(NodeEvent.Repair.values()),
            NodeEvent.Repair::label);
    unknown =
        counter("etcd_server_proposals_failed", "Writes that timed out with an unknown outcome");
  }

  private void addPlainCounters() {
    countEach(
        NodeEvent.MessageRefused.class,
        "synod_messages_refused",
        "Messages from nodes of another cluster or with a different configuration");

    countEach(
        NodeEvent.SnapshotFailed.class,
        "synod_snapshots_failed",
        "Snapshots that the learner failed to take");
    countEach(
        ProtocolEvent.PreCampaignStarted.class,
        "synod_precampaigns",
        "Times that this node timed out waiting for the leader");
    countEach(
        ProtocolEvent.CampaignStarted.class, "synod_campaigns", "Ballots prepared by this node");
    countEach(
        ProtocolEvent.LeaderElected.class,
        "synod_elections",
        "Elections won by this node. Each epoch begins with one");
    countEach(
        ProtocolEvent.SteppedDown.class,
        "synod_step_downs",
        "Times that this node stepped down as leader or candidate");
    countEach(
        ProtocolEvent.BallotRejected.class,
        "synod_ballots_rejected",
        "Lower ballots refused by the local acceptor");
    countEach(
        ProtocolEvent.EntryAccepted.class,
        "synod_entries_accepted",
        "Entries made durable by the local acceptor");
    countEach(
        ProtocolEvent.CatchingUp.class,
        "synod_catch_ups",
        "Times that the learner asked other nodes for missing slots");
    countEach(
        ProtocolEvent.SnapshotTaken.class,
        "synod_snapshots_taken",
        "Snapshots taken by the learner");
    countEach(
        ProtocolEvent.SnapshotFetchStarted.class,
        "synod_snapshots_fetched",
        "Snapshot downloads that the learner started");
    countEach(
        ProtocolEvent.SnapshotFetchAborted.class,
        "synod_snapshots_dropped",
        "Snapshot downloads that the learner abandoned");
    countEach(
        ProtocolEvent.SnapshotInstalled.class,
        "synod_snapshots_installed",
        "Downloaded snapshots that the learner installed");
  }

  private void countEach(Class<?> event, String name, String description) {
    plain.put(event, counter(name, description));
  }

  private void countPlain(Object event) {
    Counter counter = plain.get(event.getClass());
    if (counter != null) {
      counter.inc();
    }
  }

  void count(NodeEvent event) {
    countPlain(event);
    switch (event) {
      case NodeEvent.Protocol step -> count(step);
      case NodeEvent.LogFlushed flush -> {
        flushes.observe(flush.nanos() / 1e9);
        flushRecords.observe(flush.records());
      }
      case NodeEvent.EventLoopStall stall ->
          (stall.isClients() ? clientLoopStalls : roleLoopStalls).inc();
      case NodeEvent.MessageDropped drop -> dropped.labelValues(drop.role().label()).inc();
      case NodeEvent.BatchSent batch ->
          batches.labelValues(batch.writes() ? "write" : "read").observe(batch.requests());
      case NodeEvent.RequestsUnserved unserved -> {
        unserved
            .refused()
            .forEach(
                (reason, number) ->
                    refused.labelValues(reason.name().toLowerCase(Locale.ROOT)).inc(number));
        unknown.inc(unserved.unknown());
      }
      case NodeEvent.Repaired repaired -> repairs.labelValues(repaired.kind().label()).inc();
      case NodeEvent.RoleStopped stopped -> stops.labelValues(stopped.role().label()).inc();
      case NodeEvent.RoleFailed failed -> failures.labelValues(failed.role().label()).inc();
      case NodeEvent.RoleFailedPermanently failed ->
          failures.labelValues(failed.role().label()).inc();
      case NodeEvent.RoleResumed resumed when resumed.generation() > 1 ->
          resumes.labelValues(resumed.role().label()).inc();
      case NodeEvent.EpochBegan _,
          NodeEvent.MessageRefused _,
          NodeEvent.RoleResumed _,
          NodeEvent.Formed _,
          NodeEvent.MembershipChanged _,
          NodeEvent.VersionRaised _,
          NodeEvent.StateDiffers _,
          NodeEvent.EntriesApplied _,
          NodeEvent.QuotaExceeded _,
          NodeEvent.SpaceChanged _,
          NodeEvent.SnapshotFailed _ -> {}
    }
  }

  private void count(NodeEvent.Protocol step) {
    ProtocolEvent event = step.event();
    countPlain(event);
    if (event instanceof ProtocolEvent.SlotChosen slot) {
      chosen.observe(slot.micros() / 1e6);
      slotBytes.observe(slot.bytes());
    } else if (event instanceof ProtocolEvent.MessagesRetransmitted again) {
      retransmitted.labelValues(step.role().label()).inc(again.messages());
    } else if (event instanceof ProtocolEvent.LeaderElected elected) {
      countLeader(elected.ballot());
    } else if (event instanceof ProtocolEvent.LeaderObserved observed) {
      countLeader(observed.ballot());
    }
  }

  /**
   * Counts a leader's ballot if it is new, and returns the number of leaders so far. Every change
   * of the members begins an epoch, so a leader that merely continues in the next epoch does not
   * count.
   */
  private synchronized long countLeader(Ballot ballot) {
    if (ballot.isAbove(leader)) {
      boolean continues =
          ballot.epoch() > leader.epoch()
              && ballot.proposer().equals(leader.proposer())
              && ballot.incarnation() == leader.incarnation();
      leaderChanges += continues ? 0 : 1;
      leader = ballot;
    }
    return leaderChanges;
  }

  /**
   * Adds the current values.
   *
   * @param knownLeader the leader in the node's status. A node without a proposer gets no events
   *     about leaders, and therefore counts at most one change per scrape
   */
  void addTo(Scrape scrape, Ballot knownLeader) {
    scrape.counter(
        "etcd_server_leader_changes_seen",
        "New leaders that this node has seen, including the first. A leader that continues in a new epoch does not count",
        countLeader(knownLeader));
    registry.scrape().forEach(scrape::add);
  }

  private Counter counter(String name, String help, String... labels) {
    return Instruments.counter(name, help).labelNames(labels).register(registry);
  }

  private Counter byRole(String name, String description) {
    return counters(name, description, "role", Arrays.asList(Role.values()), Role::label);
  }

  private <T> Counter counters(
      String name, String help, String tag, Collection<T> values, Function<T, String> label) {
    Counter counter = counter(name, help, tag);
    values.stream().map(label).forEach(counter::initLabelValues);
    return counter;
  }
}
