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

/**
 * Derives the {@link NodeHealth} that a node reports from its status. Figures that drift by
 * themselves are rounded, because a report that differs from the last one causes work at each peer.
 */
public final class NodeHealthCollector {
  private static final String RELEASE =
      requireNonNullElse(NodeHealthCollector.class.getPackage().getImplementationVersion(), "");

  private NodeHealthCollector() {}

  public static NodeHealth of(NodeConfig config, NodeMonitor monitor, long wallMillis) {
    Instant now = Instant.ofEpochMilli(wallMillis);
    NodeSummary view = monitor.summary();
    ReplicaStats replica = monitor.replica();
    DiskUse disk = monitor.disk().use();
    boolean isNearlyFull = disk.low() || disk.nearlyFull();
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
            isNearlyFull,
            monitor.exceedsQuota(),
            // Only the finding of a nearly full disk shows this figure.
            isNearlyFull ? disk.freeBytes() : Long.highestOneBit(disk.freeBytes()),
            replica.dataBytes(),
            config.limits().quotaBytes()),
        new NodeHealth.Memory(
            config.admission().heap(),
            monitor.replicaSize().indexBytes(),
            config.admission().requests().maxBytes()),
        software(replica),
        replica.differing().stream().sorted().toList(),
        knowsUsers ? new NodeHealth.Users(access.revision(), access.isEnabled()) : null,
        config.security().certificateExpiry().map(end -> seconds(now, end)).orElse(null),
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

  /** Drops the seconds from two minutes on, as the findings that show such a time do. */
  static long seconds(Instant from, Instant to) {
    long seconds = Duration.between(from, to).toSeconds();
    return Math.abs(seconds) < 120 ? seconds : seconds - seconds % 60;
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
        monitor.backups().last().map(last -> seconds(last, now)).orElse(null),
        monitor.backups().problem().orElse(""));
  }
}
