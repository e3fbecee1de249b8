package synod.admin.http;

import io.prometheus.metrics.model.snapshots.Labels;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import synod.access.members.EtcdMembers;
import synod.access.read.CompactRevision;
import synod.membership.MemberState;
import synod.model.HealthReport.Verdict;
import synod.node.NodeApi;
import synod.node.config.NodeConfig;
import synod.node.health.ClusterHealth;
import synod.node.health.NodeMonitor;
import synod.node.state.MemberHeaps;
import synod.node.state.NodeSummary;
import synod.paxos.Role;
import synod.paxos.proposer.Proposer;
import synod.storage.task.MaintenanceTask;

/** The metrics of a node's status at one scrape. They have etcd's names where etcd has one. */
final class StatusMetrics {
  private static final List<String> STATES =
      Stream.concat(
              Arrays.stream(MemberState.Kind.values()).map(MemberState.Kind::label),
              Stream.of(ClusterHealth.SILENT, ClusterHealth.FOREIGN))
          .toList();

  private final Scrape scrape;
  private final NodeApi nodeApi;
  private final NodeConfig config;
  private final NodeMonitor monitor;
  private final MemberHeaps heaps;
  private final NodeSummary view;
  private final Optional<ClusterHealth> health;

  private StatusMetrics(Scrape scrape, NodeApi nodeApi) {
    this.scrape = scrape;
    this.nodeApi = nodeApi;
    config = nodeApi.config();
    monitor = nodeApi.monitor();
    heaps = monitor.admission().heaps();
    view = monitor.summary();
    health = monitor.health();
  }

  /**
   * @param isReady whether the node serves linearizable requests now
   */
  static void addTo(Scrape scrape, NodeApi nodeApi, boolean isReady) {
    StatusMetrics metrics = new StatusMetrics(scrape, nodeApi);
    metrics.progress();
    metrics.leadership();
    metrics.health(isReady);
    metrics.backups();
    metrics.maintenance();
    metrics.cluster();
    metrics.queues();
    metrics.data();
    metrics.space();
  }

  private void progress() {
    scrape.gauge(
        "synod_slot_accepted", "Highest slot accepted here", view.progress().acceptedSlot());
    scrape.gauge(
        "etcd_server_proposals_committed_total",
        "Highest slot known to be chosen. A slot holds a batch of writes",
        view.progress().chosenSlot());
    scrape.gauge(
        "etcd_server_proposals_applied_total", "Last slot applied here", view.appliedSlot());
    Map<String, Proposer.Contact> contacts = monitor.proposerLoad().contacts();
    scrape.gauge(
        "synod_acceptor_behind_slots",
        "How far each acceptor lags behind the last chosen slot; only at the leader",
        by(
            "acceptor",
            contacts.entrySet(),
            Map.Entry::getKey,
            each -> each.getValue().slotsBehind()));
    scrape.gauge(
        "synod_acceptor_silent_seconds",
        "Time since each acceptor last answered; only at the leader",
        by(
            "acceptor",
            contacts.entrySet(),
            Map.Entry::getKey,
            each -> each.getValue().silentNanos() / 1e9));
  }

  private void leadership() {
    scrape.gauge("etcd_server_is_leader", "1 if this node is the leader", view.leading());
    scrape.gauge(
        "etcd_server_has_leader",
        "1 if this node has heard from a leader with a quorum within two election timeouts",
        view.leadership().isHeard());
    scrape.gauge("synod_leader_round", "Round of the leader's ballot", view.leader().round());
    scrape.gauge(
        "synod_epoch",
        "Epoch of the leader's ballot. It rises with each membership change",
        view.leader().epoch());
    scrape.gauge(
        "synod_promised_round",
        "Round of the ballot that the local acceptor promised",
        view.promised().round());
  }

  private void health(boolean isReady) {
    scrape.gauge(
        "synod_ready",
        "1 if linearizable requests are served, which each scrape tests with a read, and a leader is reachable. A node without a gateway must hear a leader and have caught up",
        isReady);
    scrape.gauge(
        "synod_replica_stalled",
        "1 while this node ends and refuses watches, locks and elections, because its replica makes no progress",
        nodeApi.monitor().whyStalled().isPresent());
    scrape.gauge(
        "synod_live",
        "1 unless a role has failed permanently, or the node is fenced or has diverged",
        view.live());
    scrape.gauge(
        "synod_role_up",
        "1 if the role is up",
        by("role", config.self().roles(), Role::label, role -> view.isUp(role) ? 1 : 0));
    scrape.gauge(
        "etcd_server_is_learner",
        "1 if this member is a non-voting learner",
        EtcdMembers.isLearner(nodeApi));
    scrape.gauge(
        "synod_removed",
        "1 if this node has been removed from the cluster",
        view.membership().kind() == MemberState.Kind.REMOVED);
    scrape.gauge(
        "synod_data_lost",
        "1 for an acceptor that lost its data and has no vote",
        EtcdMembers.hasLostDisk(nodeApi));
    scrape.gauge(
        "synod_unreachable",
        "Members that do not answer this node",
        monitor.reachability().unreachable().size());
    scrape.gauge(
        "synod_replicas_differing",
        "Nodes whose replica was found to differ from this node's",
        monitor.replica().differing().size());
    scrape.gauge(
        "synod_members",
        "Members by their state, as in synod health; NaN while this node has no cluster",
        by(
            "state",
            STATES,
            state -> state,
            state -> members(member -> member.state().equals(state))));
    scrape.gauge(
        "synod_members_without_disk",
        "Acceptors whose vote belongs to a lost disk; NaN while this node has no cluster",
        members(ClusterHealth.MemberHealth::hasLostDisk));
    scrape.gauge(
        "synod_certificate_valid_seconds",
        "Time until the node's certificate or CA expires; NaN without TLS",
        config
            .security()
            .certificateExpiry()
            .map(end -> (double) Duration.between(Instant.now(), end).toSeconds())
            .orElse(Double.NaN));
    scrape.gauge(
        "synod_hanging_files",
        "Files outside the data directory that do not answer; synod health names them",
        monitor.hangingFiles().size());
    scrape.gauge(
        "synod_roles_hung",
        "Roles that have waited for the disk for more than 30 s; synod health names them",
        monitor.hungRoles().size());
  }

  private double members(Predicate<ClusterHealth.MemberHealth> condition) {
    return health
        .map(now -> (double) now.members().stream().filter(condition).count())
        .orElse(Double.NaN);
  }

  private void backups() {
    Optional<NodeConfig.Backups> schedule = config.housekeeping().backups();
    scrape.gauge(
        "synod_backup_interval_seconds",
        "Time between scheduled backups; NaN if they are off",
        schedule.map(on -> (double) on.interval().toSeconds()).orElse(Double.NaN));
    scrape.gauge(
        "synod_backup_last_success_timestamp_seconds",
        "Unix time of this node's last verified scheduled backup; 0 if there is none",
        monitor.backups().last().map(Instant::getEpochSecond).orElse(0L).doubleValue());
    scrape.gauge(
        "synod_backup_failing",
        "1 if this node's latest scheduled backup failed",
        monitor.backups().problem().isPresent());
  }

  private void maintenance() {
    Map<MaintenanceTask, String> failing = monitor.failingTasks();
    Map<Labels, Integer> series = new HashMap<>();
    for (MaintenanceTask task : MaintenanceTask.values()) {
      series.put(Labels.of("task", task.label()), failing.containsKey(task) ? 1 : 0);
    }
    scrape.gauge(
        "synod_maintenance_failing",
        "1 while a maintenance task of this node keeps failing",
        series);
  }

  private void cluster() {
    // A member that was added by its address learns its ID from its cluster.
    List<Long> ids =
        view.clusterId() == null
            ? List.of()
            : List.of(EtcdMembers.id(monitor.members(), view.node()));
    scrape.gauge(
        "etcd_server_id",
        "1 for this node's member ID, in hexadecimal; absent while this node has no cluster",
        by("server_id", ids, Long::toHexString, id -> 1));
    scrape.gauge(
        "synod_health",
        "1 for the verdict of synod health (healthy, degraded or unavailable) as seen from this node; NaN while this node has no cluster",
        by(
            "verdict",
            List.of(Verdict.values()),
            ClusterHealth::label,
            verdict -> health.map(now -> now.verdict() == verdict ? 1.0 : 0.0).orElse(Double.NaN)));
    scrape.gauge(
        "synod_failures_tolerated",
        "Members that may still fail while a quorum and a proposer remain; NaN while this node has no cluster",
        health.map(now -> (double) now.failuresTolerated()).orElse(Double.NaN));
  }

  private void queues() {
    scrape.gauge(
        "synod_requests_in_flight",
        "Requests that the gateway has accepted but not answered",
        monitor.gatewayLoad().requestsInFlight());
    scrape.gauge(
        "synod_requests_waiting",
        "Requests that the gateway has not sent to the leader yet",
        monitor.gatewayLoad().requestsWaiting());
    scrape.gauge(
        "synod_proposer_queue",
        "Batches waiting for a slot at this node's proposer",
        monitor.proposerLoad().submissionsQueued());
    scrape.gauge(
        "etcd_server_proposals_pending",
        "Slots proposed by this node that are not chosen yet",
        monitor.proposerLoad().slotsInFlight());
    scrape.gauge(
        "synod_log_queue",
        "Writes queued for the acceptor's log, excluding writes in progress",
        monitor.writesQueued());
  }

  private void data() {
    scrape.gauge("etcd_debugging_mvcc_current_revision", "The store's revision", view.revision());
    scrape.gauge(
        "etcd_debugging_mvcc_compact_revision",
        "The revision of the last compaction as etcd counts it, which is the oldest revision that a watch can start at",
        CompactRevision.of(monitor.replica().compacted()));
    scrape.gauge(
        "etcd_debugging_mvcc_keys_total", "Keys in the store", monitor.replicaSize().keys());
    scrape.gauge("synod_leases", "Open leases", monitor.replicaSize().leases());
    scrape.gauge(
        "synod_auth_users_outdated",
        "1 while this node admits only probes and configured tokens, because its users may be outdated",
        nodeApi.monitor().access().isOutdated() ? 1 : 0);
    scrape.gauge(
        "synod_history_bytes",
        "Size of the stored changes, including compacted changes that await deletion",
        monitor.replica().historyBytes());
    scrape.gauge(
        "synod_index_bytes",
        "Estimated heap use of the key index, leases and sessions",
        monitor.replicaSize().indexBytes());
    scrape.gauge(
        "synod_index_limit_bytes",
        "Size of the key index at which new keys are refused",
        heaps.smallest().indexLimit());
    scrape.add(monitor.commits().collect());
    scrape.gauge(
        "synod_log_slots", "Slots that the acceptor's log holds", view.progress().slotsInLog());
  }

  private void space() {
    long bytes = monitor.replica().dataBytes();
    long free = monitor.disk().use().freeBytes();
    scrape.gauge(
        "etcd_mvcc_db_total_size_in_bytes",
        "Size of the keys, values and history, as counted against the quota",
        bytes);
    scrape.gauge(
        "etcd_mvcc_db_total_size_in_use_in_bytes",
        "Equal to the total size, because deleted data never counts against the quota",
        bytes);
    scrape.gauge(
        "etcd_server_quota_backend_bytes",
        "The quota or, without a quota, the size of the data plus the free disk space",
        monitor.effectiveQuota(config.limits().quotaBytes()));
    scrape.gauge(
        "synod_session_results_bytes",
        "Size of the results that sessions store for retries, which the quota limits separately",
        monitor.replica().resultBytes());
    Map<String, Long> used = monitor.disk().use().usedBytes();
    scrape.gauge(
        "synod_disk_used_bytes",
        "Disk space used by each part of the data directory",
        by("part", used.keySet(), part -> part, used::get));
    scrape.gauge("synod_disk_free_bytes", "Free space on the data directory's disk", free);
    scrape.gauge(
        "synod_space_low",
        "1 while the disk is so full that the acceptor asks for no new values",
        view.lowSpace());
    scrape.gauge(
        "synod_quota_exceeded",
        "1 while puts are refused because of this node's quota or disk",
        monitor.admission().overQuota().contains(config.self().name()));
    scrape.gauge(
        "synod_puts_refused_for",
        "Nodes whose exceeded quota or full disk causes this gateway to refuse puts",
        monitor.admission().overQuota().size());
  }

  private static <T> Map<Labels, Number> by(
      String label, Iterable<T> items, Function<T, String> name, Function<T, Number> value) {
    Map<Labels, Number> series = new HashMap<>();
    items.forEach(item -> series.put(Labels.of(label, name.apply(item)), value.apply(item)));
    return series;
  }
}
