package synod.node.runtime;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.node.config.Members;
import synod.node.health.NodeEvent;
import synod.node.message.RoleMessage;
import synod.node.state.InCluster;
import synod.node.state.NodeFacts;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.paxos.acceptor.Formation;
import synod.paxos.acceptor.Formation.Standing;
import synod.store.Epoch;

/**
 * This node's membership state: who the members are, and whether the local acceptor may vote. The
 * learner updates the members and the formation actor updates everything else. Any thread may read.
 */
public final class Participation {
  /** How long a {@link Claim} counts. A refused peer connects again several times meanwhile. */
  private static final Duration CLAIM_LASTS = Duration.ofSeconds(5);

  /** A node of another cluster has connected to this node at the given time. */
  private record Claim(String peer, long at) {}

  private final NodeContext node;
  private final LocalRoles roles;
  private volatile Formation.Report standing;

  /**
   * Invariant: the epoch never decreases, and all earlier slots are applied locally and durable.
   */
  private volatile Members members;

  /** The epoch from which {@link #members} were derived. */
  private volatile Epoch epoch;

  private volatile Runnable onMembersChanged = () -> {};
  private volatile String waitingFor = "";
  private volatile String obstacle = "";
  private volatile @Nullable Claim claim;
  private volatile boolean diskConfirmed;

  /** Reads this node's membership status and the cluster's members from storage. Blocks. */
  public Participation(NodeContext node, LocalRoles roles) {
    this.node = node;
    this.roles = roles;
    Formation.Report stored = node.storage().standing();
    String founders =
        stored.founders().isEmpty() ? node.config().quorums().encode() : stored.founders();
    standing =
        new Formation.Report(
            stored.standing(), stored.clusterId(), stored.restoredFrom(), founders);
    if (stored.clusterId() != null && !stored.equals(standing)) {
      node.storage().advance(standing); // Earlier builds did not store the founders.
    }
    epoch = Epoch.load(node.storage().state());
    members = Members.of(epoch, node.config(), Quorums.decode(founders), standing.clusterId());
    if (members.epoch() > 0) {
      node.storage().state().flush();
    }
  }

  /** Sets the action that runs when the members change, before any actor is notified. */
  public void onMembersChanged(Runnable action) {
    onMembersChanged = action;
  }

  /** The members of the latest epoch that this node has reached. */
  public Members members() {
    return members;
  }

  /** Enters a new epoch. All earlier slots must be applied and durable. Blocks. */
  public void enter(Epoch entered) {
    epoch = entered;
    Members next = Members.of(epoch, node.config(), founders(), standing.clusterId());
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

  /** The acceptors that formed the cluster, or that are configured to form it. */
  public Quorums founders() {
    return Quorums.decode(standing.founders());
  }

  /**
   * Whether this node is meant to be a voter: it is an acceptor, a member that was added to become
   * one, or a new node that is configured as one.
   */
  public boolean shouldVote() {
    Members present = members;
    return node.config().has(Role.ACCEPTOR)
        && !present.hasRemoved(node.name())
        && present
            .node(node.name())
            .map(self -> !Collections.disjoint(self.roles(), Set.of(Role.ACCEPTOR, Role.PROPOSER)))
            .orElse(true);
  }

  /** Whether this node is an acceptor whose vote belongs to another disk. */
  public boolean hasLostDisk() {
    return members.quorums().acceptors().contains(node.name()) && !isVoter();
  }

  /**
   * Whether this node runs the cluster-wide tasks. They run on the leader's node or, if that node
   * has no gateway, on the first node that has a gateway.
   */
  public boolean isCoordinator() {
    NodeFacts.View view = node.facts().view();
    if (view.leading()) {
      return node.config().has(Role.GATEWAY);
    }
    String leader = view.leader().proposer();
    List<String> gateways = members.nodesWith(Role.GATEWAY);
    return !leader.isEmpty() && !gateways.contains(leader) && gateways.indexOf(node.name()) == 0;
  }

  /** Whether a role writes to the acceptor's log, on which votes and ballots depend. */
  public static boolean writesLog(Role role) {
    return role == Role.ACCEPTOR || role == Role.PROPOSER;
  }

  /** Whether a role must not participate because the node has lost its data. */
  public boolean isExcluded(Role role) {
    return writesLog(role) && standing.standing() == Standing.DATA_LOST;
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

  /** Sets this node's status. The founders change only before the learner has started. */
  public void standing(Formation.Report report) {
    if (!report.founders().equals(standing.founders())) {
      // Another thread must not see a formed cluster with the quorums of the configuration.
      members =
          Members.of(epoch, node.config(), Quorums.decode(report.founders()), report.clusterId());
      onMembersChanged.run();
    }
    standing = report;
    NodeFacts.Membership membership = showMembership();
    if (report.standing().isFormed()) {
      node.events()
          .publish(
              new NodeEvent.Formed(node.name(), requireNonNull(report.clusterId()), membership));
    }
  }

  private synchronized NodeFacts.Membership showMembership() {
    NodeFacts.Membership membership = membership();
    String reason = standing.standing().isFormed() ? whyNoVote() : waitingFor;
    node.facts()
        .update(view -> view.withCluster(new InCluster(membership, standing.clusterId(), reason)));
    return membership;
  }

  private NodeFacts.Membership membership() {
    if (!standing.standing().isFormed()) {
      return NodeFacts.Membership.FORMING;
    } else if (members.hasRemoved(node.name())) {
      return NodeFacts.Membership.REMOVED;
    } else if (members.node(node.name()).isEmpty()) {
      return NodeFacts.Membership.FORMING;
    }
    return hasLostDisk() ? NodeFacts.Membership.DATA_LOST : NodeFacts.Membership.MEMBER;
  }

  /** Returns why this node does not vote although it should; empty if there is no such reason. */
  private String whyNoVote() {
    String conflict = conflict();
    if (!conflict.isEmpty()) {
      return conflict;
    } else if (isVoter()) {
      return diskConfirmed
          ? ""
          : "this acceptor waits to hear from more of the others whether its disk is up to date";
    } else if (members.node(node.name()).isEmpty() && !members.hasRemoved(node.name())) {
      return "this node is not a member yet" + (obstacle.isEmpty() ? "" : ": " + obstacle);
    } else if (!shouldVote()) {
      return "";
    }
    return (hasLostDisk() ? "this acceptor has lost its data" : "this member has no vote yet")
        + (obstacle.isEmpty() ? ", and gets its vote when it has caught up" : ": " + obstacle);
  }

  /** Shows in the status why this node does not get its vote; empty if nothing prevents it. */
  public void obstacle(String reason) {
    obstacle = reason;
    showMembership();
  }

  /** Records that a node of another cluster has connected to this node. */
  public void claimedBy(String peer) {
    claim = new Claim(peer, node.now());
  }

  /**
   * Returns the evidence that this node belongs to another cluster than the one that it would form
   * or has formed; empty if there is none. A formed cluster gives way only if it is a minority of
   * its own configuration, so that a stray node cannot make a real cluster unready.
   */
  public String conflict() {
    Claim latest = claim;
    if (latest == null || node.now() - latest.at > CLAIM_LASTS.toNanos()) {
      return "";
    }
    String fact =
        latest.peer + " belongs to a running cluster that has this node as a member, but ";
    if (standing.standing() == Standing.UNFORMED && standing.restoredFrom().isEmpty()) {
      return fact
          + "this node's configuration does not list it. Restart this node with a list of all members";
    }
    boolean isMinority =
        2 * members.quorums().size() < node.config().quorums().size()
            && members.strangers().stream().anyMatch(other -> other.name().equals(latest.peer));
    return standing.standing().isFormed() && isMinority
        ? fact + "the data directory belongs to another cluster. Check its path, or empty it"
        : "";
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
    showMembership();
  }
}
