package synod.node.health;

import static java.util.Objects.requireNonNullElse;

import java.time.Duration;
import java.time.Instant;
import synod.model.internal.AccessControl;
import synod.node.config.NodeConfig;
import synod.node.state.NodeCondition;
import synod.node.state.NodeSummary;
import synod.node.state.ReplicaStats;
import synod.node.state.Trouble;
import synod.paxos.Role;
import synod.storage.file.DiskUse;

/** Derives the {@link NodeCondition} that a node reports from its status. */
public final class NodeConditions {
  private static final String RELEASE =
      requireNonNullElse(NodeConditions.class.getPackage().getImplementationVersion(), "");

  private NodeConditions() {}

  public static NodeCondition of(NodeConfig config, NodeMonitor monitor, long wallMillis) {
    Instant now = Instant.ofEpochMilli(wallMillis);
    NodeSummary view = monitor.summary();
    ReplicaStats replica = monitor.replica();
    DiskUse disk = monitor.disk().use();
    AccessControl access = monitor.access().control();
    boolean knowsUsers =
        config.has(Role.GATEWAY)
            && monitor.access().isKnown()
            && view.membership().kind().isSettled();
    return new NodeCondition(
        NotReadyReasons.failure(view).orElse(""),
        monitor
            .whyStuck()
            .map(Trouble::of)
            .or(() -> monitor.hungRoles().stream().findFirst().map(NodeConditions::hung))
            .orElseGet(() -> NotReadyReasons.trouble(view)),
        new NodeCondition.Space(
            disk.low() || disk.nearlyFull(),
            monitor.exceedsQuota(),
            disk.freeBytes(),
            replica.dataBytes(),
            config.limits().quotaBytes()),
        new NodeCondition.Memory(
            config.admission().heap(),
            monitor.replicaSize().indexBytes(),
            config.admission().requests().maxBytes()),
        new NodeCondition.Software(RELEASE, replica.programVersion(), replica.clusterVersion()),
        replica.differing().stream().sorted().toList(),
        knowsUsers ? new NodeCondition.Users(access.revision(), access.isEnabled()) : null,
        config
            .security()
            .certificateExpiry()
            .map(end -> Duration.between(now, end).toSeconds())
            .orElse(null),
        config.housekeeping().backups().map(backups -> backup(backups, monitor, now)).orElse(null),
        monitor.akka().map(AkkaStatus::condition).orElse(null),
        monitor.limits().lasting().stream()
            .map(limit -> new NodeCondition.Refusing(limit.label(), limit.remedy()))
            .toList(),
        monitor.hangingFiles(),
        monitor.failingTasks().entrySet().stream()
            .map(
                each ->
                    new NodeCondition.Failing(
                        each.getKey().work(), each.getValue(), each.getKey().remedy()))
            .toList());
  }

  static Trouble hung(Role role) {
    return new Trouble(
        "the "
            + role.label()
            + " has waited for its disk for more than "
            + NodeMonitor.HUNG_AFTER.toSeconds()
            + " s",
        false,
        new Trouble.RoleNotUp(role.label(), "blocked", false));
  }

  private static NodeCondition.Backup backup(
      NodeConfig.Backups backups, NodeMonitor monitor, Instant now) {
    return new NodeCondition.Backup(
        backups.interval().toSeconds(),
        monitor.backups().last().map(last -> Duration.between(last, now).toSeconds()).orElse(null),
        monitor.backups().problem().orElse(""));
  }
}
