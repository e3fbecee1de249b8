package synod.node.health;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.membership.Members;
import synod.membership.MembershipView;
import synod.node.message.NodeCondition;
import synod.node.state.MembershipFacts;
import synod.node.state.NodeFacts;
import synod.node.state.NodeState;
import synod.node.state.ReplicaView;
import synod.node.state.SpaceFacts;
import synod.storage.file.DiskUse;

/**
 * A node's status, for status pages, health checks and metrics. It shows parts of the {@link
 * NodeState}, and holds the values that are only displayed. Neither the roles nor admission read
 * it. Thread-safe.
 */
public final class NodeStatus {
  private final NodeState state;
  private final NodeLoad load = new NodeLoad();
  private volatile Reachability akka = new Reachability(Set.of(), Set.of());

  private volatile @Nullable Instant lastBackup;
  private volatile @Nullable String backupProblem;

  public NodeStatus(NodeState state) {
    this.state = state;
  }

  public NodeFacts.View view() {
    return state.facts().view();
  }

  /** See {@link MembershipFacts#members}. */
  public Members members() {
    return state.membership().members();
  }

  public ReplicaView replica() {
    return state.replica().view();
  }

  /** See {@link SpaceFacts#diskUse()}. */
  public DiskUse diskUse() {
    return state.space().diskUse();
  }

  /** See {@link SpaceFacts#overQuota()}. */
  public SortedSet<String> overQuota() {
    return state.space().overQuota();
  }

  /** Akka's view of the cluster. */
  public Reachability akka() {
    return akka;
  }

  /** Sets Akka's view of the cluster, and wakes the callers that wait for a change. */
  public void akka(Reachability now) {
    akka = now;
    state.facts().waiters().wake();
  }

  /** The highest format version that each answering member supports, by name. */
  public Map<String, Integer> announcedVersions() {
    Map<String, Integer> versions = new TreeMap<>();
    state
        .membership()
        .view()
        .reports()
        .forEach(
            (name, report) -> versions.put(name, NodeCondition.of(report).software().format()));
    return versions;
  }

  /** The cluster's health according to the latest reports; empty while this node has no cluster. */
  public Optional<ClusterHealth> health() {
    MembershipView view = state.membership().view();
    return Optional.ofNullable(view.members())
        .map(members -> ClusterHealth.of(members, view.reports()));
  }

  /**
   * The time of this node's last successful scheduled backup, which may be from before a restart;
   * empty if there is none.
   */
  public Optional<Instant> lastBackup() {
    return Optional.ofNullable(lastBackup);
  }

  /** Why the latest scheduled backup failed; empty if it succeeded or none has been attempted. */
  public Optional<String> backupProblem() {
    return Optional.ofNullable(backupProblem);
  }

  public void backupSucceeded(Instant time) {
    lastBackup = time;
    backupProblem = null;
  }

  public void backupFailed(String reason) {
    backupProblem = reason;
  }

  public NodeLoad load() {
    return load;
  }
}
