package synod.node.runtime;

import static java.util.Objects.requireNonNull;

import synod.node.config.Members;
import synod.node.message.RoleMessage;
import synod.node.status.InCluster;
import synod.node.status.NodeEvent;
import synod.node.status.NodeStatus;
import synod.paxos.Role;
import synod.paxos.acceptor.Formation;
import synod.paxos.acceptor.Formation.Standing;
import synod.store.Epoch;

/**
 * This node's membership state: who the members are, and whether the local acceptor may vote. The
 * learner updates the members and the formation actor updates everything else. Any thread may read.
 */
public final class Participation {
  private final NodeContext node;
  private final LocalRoles roles;
  private volatile Formation.Report standing;

  /**
   * Invariant: the epoch never decreases, and all earlier slots are applied locally and durable.
   */
  private volatile Members members;

  private volatile Runnable onMembersChanged = () -> {};
  private volatile String waitingFor = "";
  private volatile boolean diskLost;
  private volatile boolean diskConfirmed;

  /** Reads this node's membership status and the cluster's members from storage. Blocks. */
  public Participation(NodeContext node, LocalRoles roles) {
    this.node = node;
    this.roles = roles;
    this.standing = node.storage().standing();
    this.members =
        Members.of(Epoch.load(node.storage().state()), node.config(), standing.clusterId());
    if (members.epoch() > 0) {
      node.storage().state().flush();
    }
  }

  /** Sets the action that runs when the members change, before any actor is notified. */
  void onMembersChanged(Runnable action) {
    onMembersChanged = action;
  }

  /** The members of the latest epoch that this node has reached. */
  public Members members() {
    return members;
  }

  /** Enters a new epoch. All earlier slots must be applied and durable. Blocks. */
  public void enter(Epoch epoch) {
    Members next = Members.of(epoch, node.config(), standing.clusterId());
    members = next;
    showMembership();
    onMembersChanged.run();
    node.events().publish(new NodeEvent.EpochBegan(node.name(), next));
    roles.broadcast(new RoleMessage.MembershipChanged());
  }

  /**
   * Whether the current epoch registers a different disk for this node's acceptor. If so, another
   * node with the same name may be running, and this node must not send messages under that name.
   */
  public boolean isOtherDiskRegistered() {
    return !members
        .disks()
        .getOrDefault(node.name(), node.storage().disk())
        .equals(node.storage().disk());
  }

  /**
   * Whether this node's acceptor, with its current disk, has a vote in the current epoch. Before it
   * votes, the disk must also be {@linkplain #isDiskConfirmed confirmed}.
   */
  public boolean isVoter() {
    return members.admits(
        node.name(), node.storage().disk(), standing.standing() == Standing.MEMBER);
  }

  /** Whether a role writes to the acceptor's log, on which votes and ballots depend. */
  public static boolean writesLog(Role role) {
    return role == Role.ACCEPTOR || role == Role.PROPOSER;
  }

  /** Whether a role must not participate because the node has lost its data. */
  public boolean isExcluded(Role role) {
    return diskLost || (writesLog(role) && standing.standing() == Standing.DATA_LOST);
  }

  /** Whether enough is known about the cluster and this node's disk for a role to start. */
  public boolean mayStart(Role role) {
    return standing.standing().isFormed() && !(writesLog(role) && isVoter() && !diskConfirmed);
  }

  public Formation.Report standing() {
    return standing;
  }

  /** The ID of the cluster, which must have formed. */
  public String clusterId() {
    return requireNonNull(standing.clusterId(), "the cluster has not formed");
  }

  public void standing(Formation.Report report) {
    standing = report;
    NodeStatus.Membership membership = showMembership();
    if (report.standing().isFormed()) {
      node.events()
          .publish(
              new NodeEvent.Formed(node.name(), requireNonNull(report.clusterId()), membership));
    }
  }

  private NodeStatus.Membership showMembership() {
    NodeStatus.Membership membership =
        switch (standing.standing()) {
          case UNFORMED, FORMING, JOINED -> NodeStatus.Membership.FORMING;
          case MEMBER, LEARNER ->
              members.node(node.name()).isPresent()
                  ? NodeStatus.Membership.MEMBER
                  : NodeStatus.Membership.REMOVED;
          case DATA_LOST -> NodeStatus.Membership.DATA_LOST;
        };
    String reason = membership == NodeStatus.Membership.FORMING ? waitingFor : "";
    node.status()
        .update(view -> view.withCluster(new InCluster(membership, standing.clusterId(), reason)));
    return membership;
  }

  /** Shows in the status what this node needs to form or find its cluster. */
  public void waitingFor(String reason) {
    if (!reason.equals(waitingFor)) {
      waitingFor = reason;
      showMembership();
    }
  }

  /**
   * Whether enough other acceptors know this acceptor's disk, and none of them knows of a later
   * state of the disk. The acceptor and the proposer wait for this confirmation once per process.
   *
   * @see synod.paxos.acceptor.DiskMarks
   */
  public boolean isDiskConfirmed() {
    return diskConfirmed;
  }

  public void diskConfirmed() {
    diskConfirmed = true;
  }

  /** Whether this node refuses to participate because it has lost its disk. */
  public boolean isDiskLost() {
    return diskLost;
  }

  /** Takes all roles out of service, across restarts, because this node has lost its disk. */
  public void diskLost(String reason) {
    if (!diskLost) {
      diskLost = true;
      node.config().self().roles().forEach(role -> roles.lifecycle(role).exclude(reason));
    }
  }
}
