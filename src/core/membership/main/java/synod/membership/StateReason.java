package synod.membership;

import java.util.List;
import java.util.Optional;

/**
 * Why a node lacks a right that it should have. The core only states the facts, and its caller
 * words the advice for operators.
 */
public sealed interface StateReason {
  /** The reasons that need no details. */
  enum Simple implements StateReason {
    /** The core has not been created yet. */
    STARTING,
    FOUNDERS_HAVE_NOT_AGREED,
    FORMATION_IS_NOT_DURABLE,
    PEERS_ARE_IN_SEVERAL_CLUSTERS,
    /** The node was added by its address, and the leader has yet to record its name. */
    NAME_IS_NOT_RECORDED,
    /** See {@link StartupCheck}. */
    PEERS_HAVE_NOT_ANSWERED,
    NEW_ACCEPTOR_LAGS,
    /** The files are copies, and have yet to get the slots that the other voters hold. */
    COPY_LAGS,
    LOG_HAS_FORKED,
    /** The node is removed, but must run until the remaining members have a leader. */
    REMOVED_BUT_NEEDED,
    REMOVED
  }

  /** The node cannot form a new cluster yet. */
  sealed interface Forming extends StateReason {}

  /** The node may only join a cluster, and none runs at these addresses. */
  record NoCluster(List<Address> peers) implements Forming {}

  /**
   * Some listed acceptors do not answer.
   *
   * @param bootstrap empty if a {@link Bootstrap} cannot help
   */
  record SilentFounders(List<String> names, Optional<BootstrapQuorum> bootstrap)
      implements Forming {}

  /** The number of acceptors that a {@link Bootstrap} needs, and whether so many answer. */
  record BootstrapQuorum(int size, boolean isReachable) {}

  /** A node with another name answers at the address of a listed acceptor. */
  record FounderHasOtherName(Member listed, String found) implements Forming {}

  /** A listed acceptor belongs to another cluster, or waits for one. */
  record FounderHasOtherCluster(String name) implements Forming {}

  /** A listed acceptor is configured with other acceptors or quorums. */
  record FounderHasOtherList(String name) implements Forming {}

  /** A listed acceptor has another {@link NodeRecord#restoredFrom} than this node. */
  record FounderHasOtherOrigin(String name, String restoredFrom, String ownOrigin)
      implements Forming {}

  /** A running cluster does not admit the node as it is configured. */
  sealed interface Joining extends StateReason {}

  /** This node was restored from a backup, but its peers run with other data. */
  record RestoredAlone(String restoredFrom) implements Joining {}

  /** The member with this node's name is recorded at another address. */
  record Misplaced(Member self, Address recorded) implements Joining {}

  /** Another member is recorded at this node's address. */
  record AddressIsTaken(Member member) implements Joining {}

  /** An operator has removed a member with this node's name or address. */
  record WasRemoved(Member self) implements Joining {}

  /**
   * The running cluster has not added this node.
   *
   * @param admitsListed see {@link MembershipSettings#admitsListed}
   */
  record NotAMember(Member self, boolean admitsListed) implements Joining {}

  /** No quorum of the acceptors has confirmed that this node is a member. */
  record NoQuorum(boolean hasLostDisk) implements Joining {}

  /** The node belongs to a cluster, but its disk may not vote or serve. */
  sealed interface Disk extends StateReason {}

  /** The disk belongs to a cluster of one, which has never heard of these listed nodes. */
  record UnknownListed(List<String> names) implements Disk {}

  /** The files are copies, which may lack votes that only these silent nodes hold. */
  record CopyAwaits(List<String> names) implements Disk {}

  /** This new acceptor gets no vote while these members' configurations list only each other. */
  record FoundersAreOutgrown(List<String> names) implements Disk {}

  /**
   * The vote of this acceptor belongs to another disk.
   *
   * @param wasAbsent whether the cluster has formed without this acceptor
   * @param repairs whether the disk will be named without an operator
   */
  record DiskIsNotNamed(String name, boolean wasAbsent, boolean repairs) implements Disk {}

  /** Another cluster, with these members, has this node as an acceptor. */
  record Claimed(String cluster, List<String> members, String ownCluster) implements Disk {}

  /** The data is damaged, and the cluster has no other member. */
  record DamageWithoutCopy(String damage) implements Disk {}

  /** The data is damaged, and automatic repairs are off. */
  record DamageNeedsOperator(String damage, String name) implements Disk {}

  /**
   * The data is damaged, and will be moved aside once the other acceptors have a quorum.
   *
   * @param cannotDiscard see {@link LocalState#cannotDiscard}
   */
  record DamageAwaitsRepair(String damage, Optional<String> cannotDiscard) implements Disk {}
}
