package synod.node.health;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import synod.node.state.NodeFacts;
import synod.node.state.NodeState;
import synod.node.state.ReplicaView;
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
  private volatile Map<String, Integer> announcedVersions = Map.of();
  private volatile @Nullable MemberStates memberStates;
  private volatile @Nullable ClusterHealth health;
  private volatile @Nullable Instant lastBackup;
  private volatile @Nullable String backupProblem;

  public NodeStatus(NodeState state) {
    this.state = state;
  }

  public NodeFacts.View view() {
    return state.facts().view();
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

  /**
   * The format versions that nodes report supporting. The leader's node collects them while it
   * supports a higher version than the cluster uses; nodes that have not answered are absent.
   */
  public Map<String, Integer> announcedVersions() {
    return announcedVersions;
  }

  public void announcedVersions(Map<String, Integer> versions) {
    announcedVersions = Map.copyOf(versions);
  }

  /** The members' states, a few seconds old; empty until this node's first poll. */
  public Optional<MemberStates> memberStates() {
    return Optional.ofNullable(memberStates);
  }

  public void memberStates(MemberStates found) {
    memberStates = found;
  }

  /** The cluster's health, a few seconds old; empty until this node's first poll. */
  public Optional<ClusterHealth> health() {
    return Optional.ofNullable(health);
  }

  public void health(ClusterHealth found) {
    health = found;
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
