package synod.node.state;

import static java.util.Objects.requireNonNull;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.membership.MemberState;
import synod.membership.MembershipView;
import synod.paxos.Ballot;
import synod.paxos.PaxosSettings;
import synod.paxos.Role;

/**
 * A node's roles, its leader and its progress. Nobody publishes a summary: it is derived from the
 * facts of several owners whenever it is read, so its parts may be from slightly different moments.
 *
 * @param clusterId null until the node belongs to a cluster
 * @param promised see {@link AcceptorStatus}
 * @param lowSpace see {@link DiskStatus#isLow}
 * @param stopping whether the node is stopping: it still serves requests, but clients should switch
 *     to other nodes
 */
public record NodeSummary(
    String node,
    MemberState membership,
    @Nullable String clusterId,
    Map<Role, RoleStatus> roles,
    Leadership leadership,
    Ballot promised,
    Progress progress,
    boolean lowSpace,
    boolean stopping) {
  /**
   * This node's knowledge of the leader.
   *
   * @param leader the highest known leader ballot, or {@link Ballot#NONE}
   * @param isOwn whether this node's proposer leads at that ballot
   * @param isHeard whether the local learner has recently heard from a leader with a quorum
   * @param elections how many times this node became leader
   */
  public record Leadership(Ballot leader, boolean isOwn, boolean isHeard, long elections) {}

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
    /** The number of slots in the acceptor's log, from the oldest retained to the last accepted. */
    public long slotsInLog() {
      return acceptedSlot - trimmedBelow + 1;
    }
  }

  /** Combines the facts that the owners have published. */
  public static NodeSummary of(
      MembershipView view,
      Map<Role, RoleStatus> roles,
      AcceptorStatus acceptor,
      ProposerStatus proposer,
      LearnerStatus learner,
      boolean lowSpace,
      boolean stopping) {
    return new NodeSummary(
        view.name(),
        view.state(),
        view.durable().isFormed() ? view.durable().clusterId() : null,
        roles,
        new Leadership(
            learner.leader().isAbove(proposer.leader()) ? learner.leader() : proposer.leader(),
            proposer.isLeading(),
            learner.isLeaderHeard(),
            proposer.elections()),
        acceptor.promised(),
        new Progress(
            acceptor.trimmedBelow(),
            acceptor.lastSlot(),
            learner.chosenSlot(),
            learner.appliedSlot(),
            learner.revision()),
        lowSpace,
        stopping);
  }

  /** The state of a role, which this node must run. */
  public RoleStatus role(Role role) {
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
   * Whether this node expects to be able to serve linearizable requests now. The result is only an
   * estimate, since the link to the leader may work in one direction only. A node whose replica
   * lags far behind is not ready, because it cannot take over leadership yet. Neither is a node
   * that should vote and does not, because a rolling restart would then stop the next voter.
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
    return !membership.kind().isIsolated() && roles.keySet().stream().noneMatch(this::hasFailed);
  }

  public boolean isUp(Role role) {
    RoleStatus view = roles.get(role);
    return view != null && view.state() == RoleState.UP;
  }

  /** Whether the node has this role, and the role has stopped permanently. */
  public boolean hasFailed(Role role) {
    RoleStatus view = roles.get(role);
    return view != null && view.state() == RoleState.FAILED;
  }

  /** Whether the two roles that every request needs at this node are up. */
  public boolean takesRequests() {
    return isUp(Role.GATEWAY) && isUp(Role.LEARNER);
  }

  /**
   * Whether two summaries differ only in the log's progress, which changes constantly under load.
   */
  public boolean equalsIgnoringProgress(NodeSummary other) {
    return other.equals(
        new NodeSummary(
            node,
            membership,
            clusterId,
            roles,
            leadership,
            promised,
            other.progress,
            lowSpace,
            stopping));
  }
}
