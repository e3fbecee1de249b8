package synod.node.status;

import static java.util.Objects.requireNonNull;

import java.time.Instant;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import synod.model.internal.AccessControl;
import synod.model.internal.FormatVersion;
import synod.paxos.Ballot;
import synod.paxos.PaxosSettings;
import synod.paxos.Role;
import synod.storage.file.DiskUse;
import synod.store.ReadViews;

/**
 * A node's status, for status pages, health checks and metrics. Written by the node's actors, read
 * by any thread; each read is one consistent {@link View}.
 */
public final class NodeStatus {
  /** The state of a role. */
  public enum RoleState {
    /** Starting, or reading its state back from disk. */
    RECOVERING,
    UP,
    /** Stopped by the chaos scheduler or by an unexpected failure; restarts automatically. */
    DOWN,
    /** Stopped permanently by a violated invariant or failed storage. */
    FAILED
  }

  /** Whether this node has joined its cluster, and whether its acceptor may vote. */
  public enum Membership {
    /** The status is not known yet: the cluster has not formed, or no peer has answered. */
    FORMING,
    /** A full member of the cluster. */
    MEMBER,
    /**
     * The acceptor has lost its data. The node applies chosen values, but neither votes nor
     * campaigns for leadership until its new disk has been admitted.
     */
    DATA_LOST,
    /** The node was removed from the cluster and can be shut down. */
    REMOVED;

    /** The name of this status in the HTTP API, on which clients depend. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * The status of one role.
   *
   * @param state the role's state
   * @param downUntilMillis wall-clock time at which a stopped role restarts; 0 if it isn't stopped
   * @param stops how many times chaos stopped the role
   * @param failures how many times it failed unexpectedly
   * @param detail why it failed, is down or has to wait; empty otherwise
   */
  public record RoleView(
      RoleState state, long downUntilMillis, long stops, long failures, String detail) {
    /**
     * Whether the role is down because its storage cannot open files, which may last indefinitely.
     */
    public boolean lacksStorage() {
      return state == RoleState.DOWN && downUntilMillis > 0 && !detail.isEmpty();
    }

    public RoleView in(RoleState now) {
      return new RoleView(now, 0, stops, failures, now == RoleState.UP ? "" : detail);
    }

    public RoleView with(String reason) {
      return state == RoleState.FAILED
          ? this
          : new RoleView(state, downUntilMillis, stops, failures, reason);
    }

    public RoleView stopped(long backAtMillis) {
      return new RoleView(RoleState.DOWN, backAtMillis, stops + 1, failures, "");
    }

    public RoleView failed(long backAtMillis, String reason) {
      return new RoleView(RoleState.DOWN, backAtMillis, stops, failures + 1, reason);
    }

    public RoleView failedPermanently(String reason) {
      return new RoleView(RoleState.FAILED, 0, stops, failures + 1, reason);
    }
  }

  /**
   * This node's knowledge of the leader.
   *
   * @param leader the highest known leader ballot, or {@link Ballot#NONE}
   * @param isOwn whether this node's proposer leads at that ballot
   * @param isHeard whether the local learner has recently heard from a leader with a quorum
   * @param elections how many times this node became leader
   */
  public record Leadership(Ballot leader, boolean isOwn, boolean isHeard, long elections) {
    static final Leadership NONE = new Leadership(Ballot.NONE, false, false, 0);

    private Ballot highest(Ballot heard) {
      return heard.isAbove(leader) ? heard : leader;
    }
  }

  /**
   * This node's progress through the log.
   *
   * @param acceptedSlot the highest slot that the local acceptor accepted
   * @param chosenSlot the highest slot known to be chosen
   * @param appliedSlot the last slot applied by the local learner
   * @param revision the store's revision at that slot
   */
  public record Progress(long acceptedSlot, long chosenSlot, long appliedSlot, long revision) {
    static final Progress NONE = new Progress(0, 0, 0, 0);
  }

  /**
   * A consistent view of the node's status at one moment, grouped by the actors that write it.
   *
   * @param promised the local acceptor's promise
   * @param lowSpace whether accepts are refused because the disk is nearly full
   * @param stopping whether the node is stopping: it still serves requests, but clients should
   *     switch to other nodes
   */
  public record View(
      String node,
      InCluster cluster,
      Map<Role, RoleView> roles,
      Leadership leadership,
      Ballot promised,
      Progress progress,
      Reachability akka,
      boolean lowSpace,
      boolean stopping) {

    /** The state of a role, which this node must run. */
    public RoleView role(Role role) {
      return requireNonNull(roles.get(role));
    }

    public Membership membership() {
      return cluster.membership();
    }

    /** See {@link InCluster#id}. */
    public @Nullable String clusterId() {
      return cluster.id();
    }

    public Set<String> members() {
      return akka.up();
    }

    public Set<String> unreachable() {
      return akka.unreachable();
    }

    /** See {@link Leadership#leader}. */
    public Ballot leader() {
      return leadership.leader;
    }

    /** Whether this node is the leader. */
    public boolean leading() {
      return leadership.isOwn;
    }

    /** See {@link Progress#appliedSlot}. */
    public long appliedSlot() {
      return progress.appliedSlot;
    }

    /** See {@link Progress#revision}. */
    public long revision() {
      return progress.revision;
    }

    /**
     * Whether this node expects to be able to serve linearizable requests now. The result is only
     * an estimate, since the link to the leader may work in one direction only. A node whose
     * replica lags far behind is not ready, because it cannot take over leadership yet. Neither is
     * a node that should vote and does not, because a rolling restart would then stop the next
     * voter.
     */
    public boolean ready() {
      return membership() != Membership.FORMING
          && membership() != Membership.REMOVED
          && cluster.waitingFor().isEmpty()
          && live()
          && leadership.isHeard
          && hasCaughtUp()
          && !stopping
          && isUp(Role.GATEWAY)
          && isUp(Role.LEARNER);
    }

    /** Whether this node's replica has applied nearly all slots that it knows to be chosen. */
    public boolean hasCaughtUp() {
      return progress.chosenSlot - progress.appliedSlot <= PaxosSettings.CAUGHT_UP_SLOTS;
    }

    /** Whether no role has failed permanently. */
    public boolean live() {
      return roles.values().stream().noneMatch(role -> role.state() == RoleState.FAILED);
    }

    public boolean isUp(Role role) {
      RoleView view = roles.get(role);
      return view != null && view.state() == RoleState.UP;
    }

    /** Whether two views differ only in the log's progress, which changes constantly under load. */
    public boolean isLikeButForProgress(View other) {
      return with(leadership, other.progress).equals(other);
    }

    // Modified copies, for this node's actors

    public View withCluster(InCluster now) {
      return new View(node, now, roles, leadership, promised, progress, akka, lowSpace, stopping);
    }

    public View withRole(Role role, UnaryOperator<RoleView> change) {
      Map<Role, RoleView> changed = new EnumMap<>(roles);
      changed.computeIfPresent(role, (same, view) -> change.apply(view));
      Map<Role, RoleView> now = Map.copyOf(changed);
      return new View(node, cluster, now, leadership, promised, progress, akka, lowSpace, stopping);
    }

    public View withProposer(Ballot heard, boolean leads, boolean isElected) {
      long elections = leadership.elections + (isElected ? 1 : 0);
      return with(
          new Leadership(leadership.highest(heard), leads, leadership.isHeard, elections),
          progress);
    }

    public View withAcceptor(Ballot promise, long lastSlot) {
      Progress now =
          new Progress(lastSlot, progress.chosenSlot, progress.appliedSlot, progress.revision);
      return new View(node, cluster, roles, leadership, promise, now, akka, lowSpace, stopping);
    }

    public View withLearner(
        Ballot heard, boolean isHeard, long chosen, long applied, long revision) {
      return with(
          new Leadership(
              leadership.highest(heard), leadership.isOwn, isHeard, leadership.elections),
          new Progress(progress.acceptedSlot, chosen, applied, revision));
    }

    private View with(Leadership leading, Progress slots) {
      return new View(node, cluster, roles, leading, promised, slots, akka, lowSpace, stopping);
    }

    public View withReachability(Reachability now) {
      return new View(
          node, cluster, roles, leadership, promised, progress, now, lowSpace, stopping);
    }

    public View withLowSpace(boolean low) {
      return new View(node, cluster, roles, leadership, promised, progress, akka, low, stopping);
    }

    public View withStopping() {
      return new View(node, cluster, roles, leadership, promised, progress, akka, lowSpace, true);
    }
  }

  private volatile View view;
  private final StatusWaiters waiters = new StatusWaiters(() -> view().revision());

  private ReplicaView replica =
      new ReplicaView(
          FormatVersion.LATEST, FormatVersion.INITIAL, 0, 0, 0, false, Set.of(), Map.of());

  private BiConsumer<ReplicaView, ReplicaView> onReplicaChange = (before, after) -> {};
  private volatile DiskUse diskUse = DiskUse.UNKNOWN;
  private volatile @Nullable MemberStates memberStates;
  private volatile @Nullable ClusterHealth health;
  private volatile SortedSet<String> overQuota = Collections.emptySortedSet();

  /** The users and roles; null until a replica on this node has opened its state. */
  private volatile @Nullable AccessControl access;

  private volatile boolean hasBeenCurrent;

  private volatile @Nullable Instant lastBackup;
  private volatile @Nullable String backupProblem;

  private final CompletableFuture<Void> released = new CompletableFuture<>();

  private final CompletableFuture<Void> damaged = new CompletableFuture<>();
  private final NodeLoad load = new NodeLoad();
  private final ReadViews views = new ReadViews();
  private final RequestQueue requests = new RequestQueue(() -> view().isUp(Role.GATEWAY));

  public NodeStatus(String node, Set<Role> roles) {
    Map<Role, RoleView> views = new EnumMap<>(Role.class);
    roles.forEach(role -> views.put(role, new RoleView(RoleState.RECOVERING, 0, 0, 0, "")));
    view =
        new View(
            node,
            InCluster.STARTING,
            Map.copyOf(views),
            Leadership.NONE,
            Ballot.NONE,
            Progress.NONE,
            new Reachability(Set.of(), Set.of()),
            false,
            false);
  }

  public View view() {
    return view;
  }

  /**
   * Completes when this node has been removed and the remaining members have a leader, so that they
   * no longer need this node. Callbacks must not block.
   */
  public CompletionStage<Void> whenReleased() {
    return released;
  }

  /** Completes {@link #whenReleased}. */
  public void release() {
    released.complete(null);
  }

  /**
   * Completes when this node's replica has been found to be damaged. The node's next start can
   * repair it. Callbacks must not block.
   */
  public CompletionStage<Void> whenDamaged() {
    return damaged;
  }

  /** Completes {@link #whenDamaged}. */
  public void reportDamage() {
    damaged.complete(null);
  }

  public synchronized ReplicaView replica() {
    return replica;
  }

  /**
   * The disk use of the data directory, at most a second old; {@link DiskUse#UNKNOWN} on a node
   * that has just started.
   */
  public DiskUse diskUse() {
    return diskUse;
  }

  public void diskUse(DiskUse measured) {
    diskUse = measured;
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

  /** The nodes that exceed their disk quota. Puts are refused while there are any. */
  public SortedSet<String> overQuota() {
    return overQuota;
  }

  public void overQuota(SortedSet<String> nodes) {
    overQuota = Collections.unmodifiableSortedSet(nodes);
  }

  /**
   * Returns the users and roles in this node's replica. They are at least as recent as any response
   * that the replica has produced.
   */
  public AccessControl access() {
    AccessControl known = access;
    return known == null ? AccessControl.NONE : known;
  }

  /**
   * Whether {@link #access} can be used to authorize clients. A replica that has no users may
   * simply be lagging. Such a replica is trusted only after it has caught up at least once since
   * this node started.
   */
  public boolean knowsAccess() {
    return hasBeenCurrent || access().isEnabled();
  }

  /** Whether the replica has caught up with a leader since startup. Stale reads wait until then. */
  public boolean hasBeenCurrent() {
    return hasBeenCurrent;
  }

  /** Records whether the replica is up to date, as confirmed by a quorum or by another node. */
  public void confirmCurrent(boolean isCurrent) {
    hasBeenCurrent = isCurrent;
    waiters.wake();
  }

  public void access(AccessControl present) {
    access = present;
    if (!hasBeenCurrent) {
      waiters.wake();
    }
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

  /** The read views of this node's replica. */
  public ReadViews views() {
    return views;
  }

  /** The requests that wait for this node's gateway. */
  public RequestQueue requests() {
    return requests;
  }

  public synchronized void updateReplica(UnaryOperator<ReplicaView> change) {
    ReplicaView before = replica;
    replica = change.apply(before);
    onReplicaChange.accept(before, replica);
  }

  /**
   * @param listener replaces the previous listener. It receives the view before and after each
   *     change of the replica, and must not block
   */
  public synchronized void onReplicaChange(BiConsumer<ReplicaView, ReplicaView> listener) {
    onReplicaChange = listener;
  }

  /** The callers that are woken when the {@link #view} or {@link #knowsAccess} changes. */
  public StatusWaiters waiters() {
    return waiters;
  }

  public void update(UnaryOperator<View> change) {
    synchronized (this) {
      view = change.apply(view);
    }
    waiters.wake();
  }
}
