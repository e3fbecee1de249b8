package synod.node.health;

import static java.util.Objects.requireNonNullElse;

import java.time.Duration;
import java.time.Instant;
import synod.model.internal.AccessControl;
import synod.node.config.NodeConfig;
import synod.node.state.NodeHealth;
import synod.node.state.NodeSummary;
import synod.node.state.NotReadyReason;
import synod.node.state.ReplicaStats;
import synod.paxos.Role;
import synod.storage.file.DiskUse;

/** Derives the {@link NodeHealth} that a node reports from its status. */
public final class NodeHealthCollector {
  private static final String RELEASE =
      requireNonNullElse(NodeHealthCollector.class.getPackage().getImplementationVersion(), "");

  private NodeHealthCollector() {}

  public static NodeHealth of(NodeConfig config, NodeMonitor monitor, long wallMillis) {
    Instant now = Instant.ofEpochMilli(wallMillis);
    NodeSummary view = monitor.summary();
    ReplicaStats replica = monitor.replica();
    DiskUse disk = monitor.disk().use();
    AccessControl access = monitor.access().control();
    boolean knowsUsers =
        config.has(Role.GATEWAY)
            && monitor.access().isReportable()
            && view.membership().kind().isSettled();
    return new NodeHealth(
        NotReadyReasons.failure(view).orElse(""),
        monitor
            .whyStuck()
            .map(NotReadyReason::of)
            .or(() -> monitor.hungRoles().stream().findFirst().map(NodeHealthCollector::hung))
            .orElseGet(() -> NotReadyReasons.reportedReason(view)),
        new NodeHealth.Space(
            disk.low() || disk.nearlyFull(),
            monitor.exceedsQuota(),
            disk.freeBytes(),
            replica.dataBytes(),
            config.limits().quotaBytes()),
        new NodeHealth.Memory(
            config.admission().heap(),
            monitor.replicaSize().indexBytes(),
            config.admission().requests().maxBytes()),
        software(replica),
        replica.differing().stream().sorted().toList(),
        knowsUsers ? new NodeHealth.Users(access.revision(), access.isEnabled()) : null,
        config
            .security()
            .certificateExpiry()
            .map(end -> Duration.between(now, end).toSeconds())
            .orElse(null),
        config.housekeeping().backups().map(backups -> backup(backups, monitor, now)).orElse(null),
        monitor.akka().map(AkkaStatus::health).orElse(null),
        monitor.limits().sustained().stream()
            .map(limit -> new NodeHealth.Refusing(limit.label(), limit.remedy()))
            .toList(),
        monitor.hangingFiles(),
        monitor.failingTasks().entrySet().stream()
            .map(
                each ->
                    new NodeHealth.Failing(
                        each.getKey().work(), each.getValue(), each.getKey().remedy()))
            .toList());
  }

  /** The part of the report that the node's status also shows. */
  public static NodeHealth.Software software(ReplicaStats replica) {
    return new NodeHealth.Software(RELEASE, replica.programVersion(), replica.clusterVersion());
  }

  static NotReadyReason hung(Role role) {
    return new NotReadyReason(
        "the "
            + role.label()
            + " has waited for its disk for more than "
            + NodeMonitor.HUNG_AFTER.toSeconds()
            + " s",
        false,
        new NotReadyReason.RoleNotUp(role.label(), "blocked", false));
  }

  private static NodeHealth.Backup backup(
      NodeConfig.Backups backups, NodeMonitor monitor, Instant now) {
    return new NodeHealth.Backup(
        backups.interval().toSeconds(),
        monitor.backups().last().map(last -> Duration.between(last, now).toSeconds()).orElse(null),
        monitor.backups().problem().orElse(""));
  }
}
