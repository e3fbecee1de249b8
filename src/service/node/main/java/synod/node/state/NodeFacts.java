package synod.node.state;

import static java.util.Objects.requireNonNull;

import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import synod.membership.MemberState;
import synod.paxos.Ballot;
import synod.paxos.PaxosSettings;
import synod.paxos.Role;

/**
 * The facts that a node's roles publish, and on which other protocol code may base decisions. Any
 * thread may read them, and each read is one consistent {@link View}.
 *
 * <p>Each fact has one writer, with one exception: the proposer and the learner both raise the
 * leader's ballot, which never decreases. The facts of a role have their initial values until the
 * role has first run, and keep their last values while it is down.
 */
public final class NodeFacts {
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
   * @param trimmedBelow the local acceptor's trim point: every lower slot is chosen
   * @param acceptedSlot the highest slot that the local acceptor accepted
   * @param chosenSlot the highest slot known to be chosen
   * @param appliedSlot the last slot applied by the local learner
   * @param revision the store's revision at that slot
   */
  public record Progress(
      long trimmedBelow, long acceptedSlot, long chosenSlot, long appliedSlot, long revision) {
    static final Progress NONE = new Progress(0, 0, 0, 0, 0);
  }

  /**
   * The facts at one moment, grouped by the actors that write them.
   *
   * @param clusterId null until the node belongs to a cluster
   * @param promised the local acceptor's promise. Like the trim point and the accepted slot, it may
   *     not be durable yet
   * @param lowSpace whether accepts are refused because the disk is nearly full
   * @param stopping whether the node is stopping: it still serves requests, but clients should
   *     switch to other nodes
   */
  public record View(
      String node,
      MemberState membership,
      @Nullable String clusterId,
      Map<Role, RoleView> roles,
      Leadership leadership,
      Ballot promised,
      Progress progress,
      boolean lowSpace,
      boolean stopping) {

    /** The state of a role, which this node must run. */
    public RoleView role(Role role) {
      return requireNonNull(roles.get(role));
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
      return membership.kind().isSettled()
          && live()
          && leadership.isHeard
          && hasCaughtUp()
          && !stopping
          && (isUp(Role.GATEWAY) || !roles.containsKey(Role.GATEWAY))
          && isUp(Role.LEARNER);
    }

    /** Whether this node's replica has applied nearly all slots that it knows to be chosen. */
    public boolean hasCaughtUp() {
      return progress.chosenSlot - progress.appliedSlot <= PaxosSettings.CAUGHT_UP_SLOTS;
    }

    /**
     * Whether the node can serve again without an operator: it is not isolated, and no role has
     * failed permanently.
     */
    public boolean live() {
      return !membership.kind().isIsolated()
          && roles.values().stream().noneMatch(role -> role.state() == RoleState.FAILED);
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

    View withMembership(MemberState state, @Nullable String id) {
      return new View(node, state, id, roles, leadership, promised, progress, lowSpace, stopping);
    }

    public View withRole(Role role, UnaryOperator<RoleView> change) {
      Map<Role, RoleView> changed = new EnumMap<>(roles);
      changed.computeIfPresent(role, (same, view) -> change.apply(view));
      Map<Role, RoleView> now = Map.copyOf(changed);
      return new View(
          node, membership, clusterId, now, leadership, promised, progress, lowSpace, stopping);
    }

    public View withProposer(Ballot heard, boolean leads, boolean isElected) {
      long elections = leadership.elections + (isElected ? 1 : 0);
      return with(
          new Leadership(leadership.highest(heard), leads, leadership.isHeard, elections),
          progress);
    }

    public View withAcceptor(Ballot promise, long trimmedBelow, long lastSlot) {
      Progress now =
          new Progress(
              trimmedBelow, lastSlot, progress.chosenSlot, progress.appliedSlot, progress.revision);
      return new View(
          node, membership, clusterId, roles, leadership, promise, now, lowSpace, stopping);
    }

    public View withLearner(
        Ballot heard, boolean isHeard, long chosen, long applied, long revision) {
      return with(
          new Leadership(
              leadership.highest(heard), leadership.isOwn, isHeard, leadership.elections),
          new Progress(progress.trimmedBelow, progress.acceptedSlot, chosen, applied, revision));
    }

    private View with(Leadership leading, Progress slots) {
      return new View(
          node, membership, clusterId, roles, leading, promised, slots, lowSpace, stopping);
    }

    public View withLowSpace(boolean low) {
      return new View(
          node, membership, clusterId, roles, leadership, promised, progress, low, stopping);
    }

    public View withStopping() {
      return new View(
          node, membership, clusterId, roles, leadership, promised, progress, lowSpace, true);
    }
  }

  private volatile View view;
  private volatile Runnable onChange = () -> {};
  private final FactWaiters waiters = new FactWaiters(() -> view().revision());

  NodeFacts(String node, Set<Role> roles) {
    Map<Role, RoleView> views = new EnumMap<>(Role.class);
    roles.forEach(role -> views.put(role, new RoleView(RoleState.RECOVERING, 0, 0, 0, "")));
    view =
        new View(
            node,
            new MemberState.Forming("this node is starting"),
            null,
            Map.copyOf(views),
            Leadership.NONE,
            Ballot.NONE,
            Progress.NONE,
            false,
            false);
  }

  public View view() {
    return view;
  }

  /** The callers that are woken when the {@link #view} or the {@link AccessKnowledge} changes. */
  public FactWaiters waiters() {
    return waiters;
  }

  /** Changes the facts that the caller owns. The function must not block. */
  public void update(UnaryOperator<View> change) {
    View before;
    View after;
    synchronized (this) {
      before = view;
      after = change.apply(before);
      view = after;
    }
    waiters.wake();
    if (!before.leadership.equals(after.leadership)
        || !before.roles.equals(after.roles)
        || before.lowSpace != after.lowSpace) {
      changed();
    }
  }

  /** Sets the action for changes that the node's peers should learn at once. It must not block. */
  public void onChange(Runnable action) {
    onChange = action;
  }

  /** Announces a change that the node's peers should learn at once. */
  public void changed() {
    onChange.run();
  }
}
