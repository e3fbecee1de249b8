package synod.membership;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import synod.paxos.Quorums;

/**
 * Decides when a new process has heard enough from its peers to trust its disk. The peers may know
 * that the disk is foreign, old, or from an epoch that is over. Times are in nanoseconds.
 */
final class StartupCheck {
  private final long listensSince;

  /** The nodes that have connected to this node while it was starting. */
  private final Set<Address> callers = new HashSet<>();

  private boolean hasListened;
  private boolean isDone;

  /** The last time, on the clock of {@link PeerTable#awake}, at which the log was not replayed. */
  private long replayingAt;

  StartupCheck(NodeRecord loaded, long listensSince) {
    this.listensSince = listensSince;
    isDone = loaded.stage() == NodeRecord.Stage.EMPTY; // Such a disk has never voted.
  }

  /** Whether every node that could know better has reported, or has been silent. Never reset. */
  boolean hasListened() {
    return hasListened;
  }

  /** Whether nothing that the peers have reported keeps the disk from voting. Never reset. */
  boolean isDone() {
    return isDone;
  }

  void called(Address from) {
    if (!hasListened) {
      callers.add(from);
    }
  }

  /** Updates {@link #hasListened}. */
  void listen(StepInputs known, long now) {
    if (known.progress().leaderHistory() == null) {
      replayingAt = known.table().awake();
    }
    Quorums quorums =
        known.nodeRecord().isFormed()
            ? known.latest().quorums()
            : known.settings().initialQuorums();
    boolean isAlone = quorums != null && quorums.size() == 1;
    if (hasListened || (isAlone && now - listensSince < Membership.LISTEN)) {
      return;
    }
    hasListened =
        known.table().awake() >= known.settings().silence()
            || Stream.concat(known.contacts().stream(), callers.stream())
                .allMatch(address -> isAccountedFor(known, address));
  }

  private static boolean isAccountedFor(StepInputs known, Address address) {
    String cluster = known.nodeRecord().clusterId();
    return known
        .table()
        .at(address)
        .map(peer -> !peer.isEvidenceFor(cluster) || peer.isVerified(cluster, known.incarnation()))
        .orElseGet(() -> isSilentToPeers(known, address));
  }

  /** Whether another member has already waited for a silence for the member at an address. */
  private static boolean isSilentToPeers(StepInputs known, Address address) {
    return known.nodeRecord().isFormed()
        && known.verifiedPeers().stream()
            .flatMap(peer -> peer.report.observations().silent().stream())
            .flatMap(name -> known.latest().node(name).stream())
            .anyMatch(node -> node.address().equals(address));
  }

  /** Updates {@link #isDone}. The record must be durable, with all evidence from the reports. */
  void conclude(StepInputs known) {
    isDone =
        isDone
            || (hasListened
                && known.progress().leaderHistory() != null
                && !awaitsComparison(known)
                && !canLearnLaterEpoch(known)
                && unknownListed(known).isEmpty()
                && !PeerEvidence.awaitsProofOfClaim(known));
  }

  /** Logs are compared only after the replay, which may have used up the time for listening. */
  private boolean awaitsComparison(StepInputs known) {
    return known.table().awake() - replayingAt < known.settings().silence()
        && known.ownPeers().stream()
            .filter(peer -> peer.isConnected && peer.progress().leaderHistory() != null)
            .anyMatch(
                peer -> !peer.isVerified(known.nodeRecord().clusterId(), known.incarnation()));
  }

  /** Whether a peer can show this node that its epoch is over, in which case no vote is needed. */
  private static boolean canLearnLaterEpoch(StepInputs known) {
    return known.verifiedPeers().stream()
        .filter(peer -> peer.isConnected && peer.progress().learns())
        .anyMatch(peer -> peer.progress().epoch() > known.progress().epoch());
  }

  /** Returns what the check is waiting for. */
  static StateReason whyBlocked(StepInputs known) {
    List<String> unknown = unknownListed(known);
    return unknown.isEmpty()
        ? StateReason.Simple.PEERS_HAVE_NOT_ANSWERED
        : new StateReason.UnknownListed(unknown);
  }

  /**
   * Returns the listed members that a cluster of one has never heard of, and that do not answer.
   * The disk may be left over from a trial, in which case their reports will fence it. An operator
   * has chosen the data of a restored or forced cluster, whose members keep their old lists.
   */
  private static List<String> unknownListed(StepInputs known) {
    Members own = known.latest();
    if (!known.settings().awaitsListed()
        || own.nodes().size() > 1
        || !own.restoredFrom().isEmpty()) {
      return List.of();
    }
    return known.settings().listedPeers().stream()
        .filter(node -> !own.hasRemoved(node.name()) && !own.hasRemoved(node.address()))
        .filter(node -> known.freshAt(node.address()).isEmpty())
        .map(Member::name)
        .toList();
  }
}
