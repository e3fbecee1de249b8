package synod.node.health;

import static java.util.Objects.requireNonNullElse;

import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import synod.node.config.NodeConfig;
import synod.node.message.NodeCondition;
import synod.node.state.NodeFacts;
import synod.node.state.ReplicaView;
import synod.paxos.Role;
import synod.storage.file.DiskUse;

/** Derives the {@link NodeCondition} that a node reports from its status. */
public final class NodeConditions {
  private static final String RELEASE =
      requireNonNullElse(NodeConditions.class.getPackage().getImplementationVersion(), "");

  private NodeConditions() {}

  public static NodeCondition of(NodeConfig config, NodeStatus status, Instant now) {
    ReplicaView replica = status.replica();
    DiskUse disk = status.diskUse();
    return new NodeCondition(
        service(status.view()),
        new NodeCondition.Space(
            disk.low() || disk.nearlyFull(),
            disk.freeBytes(),
            replica.dataBytes(),
            config.limits().quotaBytes()),
        new NodeCondition.Software(RELEASE, replica.programVersion()),
        replica.differing().stream().sorted().toList(),
        config
            .security()
            .certificateExpiry()
            .map(end -> Duration.between(now, end).toSeconds())
            .orElse(null),
        config
            .housekeeping()
            .backups()
            .map(
                backups ->
                    new NodeCondition.Backup(
                        backups.interval().toSeconds(),
                        status
                            .lastBackup()
                            .map(last -> Duration.between(last, now).toSeconds())
                            .orElse(null),
                        status.backupProblem().orElse("")))
            .orElse(null));
  }

  private static NodeCondition.Service service(NodeFacts.View view) {
    // Only a learner tracks whether the leader has a quorum.
    boolean hasQuorum = view.leadership().isHeard() || !view.isUp(Role.LEARNER);
    return new NodeCondition.Service(
        !view.cluster().isForming(),
        view.leading() && view.isUp(Role.PROPOSER) && hasQuorum,
        view.isUp(Role.ACCEPTOR) && !view.lowSpace(),
        NotReady.failedRole(view),
        trouble(view));
  }

  private static String trouble(NodeFacts.View view) {
    if (view.cluster().isForming()) {
      return view.cluster().whyForming();
    } else if (view.stopping()) {
      return "the node is stopping";
    }
    // A node without these roles is never ready, which is not a fault.
    if (view.roles().containsKey(Role.GATEWAY) && view.roles().containsKey(Role.LEARNER)) {
      String reason = NotReady.reason(view);
      if (reason != null) {
        return reason;
      }
    }
    for (Role role : Role.values()) {
      if (view.roles().containsKey(role) && !view.isUp(role)) {
        String state = view.role(role).state().name().toLowerCase(Locale.ROOT);
        return "the " + role.label() + " is " + state;
      }
    }
    return view.cluster().waitingFor();
  }
}
