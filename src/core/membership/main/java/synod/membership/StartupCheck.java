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
  /** Limits the wait for a voter's replay to one minute, with the default timeouts. */
  private static final int SILENCES_PER_REPLAY = 25;

  private final long listensSince;

  /** The nodes that have connected to this node while it was starting. */
  private final Set<Address> callers = new HashSet<>();

  private boolean isDiscoveryDone;
  private boolean isDone;

  /**
   * The last time, on the clock of {@link PeerTable#activeNanos}, at which the log was not
   * replayed.
   */
  private long replayingAt;

  StartupCheck(NodeRecord loaded, long listensSince) {
    this.listensSince = listensSince;
    isDone = loaded.stage() == NodeRecord.Stage.EMPTY; // Such a disk has never voted.
  }

  /** Whether every node that could know better has reported, or has been silent. Never reset. */
  boolean isDiscoveryDone() {
    return isDiscoveryDone;
  }

  /** Whether nothing that the peers have reported keeps the disk from voting. Never reset. */
  boolean isDone() {
    return isDone;
  }

  /** Whether the node has had the time to hear of the latest epoch, and may ask for its address. */
  boolean knowsEpoch(StepInputs inputs) {
    return isDone || (isDiscoveryDone && CopyCheck.awaitedMove(inputs).isPresent());
  }

  void peerConnected(Address from) {
    if (!isDiscoveryDone) {
      callers.add(from);
    }
  }

  /** Updates {@link #isDiscoveryDone}. */
  void listen(StepInputs inputs, long now) {
    if (inputs.progress().leaderHistory() == null) {
      replayingAt = inputs.table().activeNanos();
    }
    Quorums quorums =
        inputs.nodeRecord().isFormed()
            ? inputs.latest().quorums()
            : inputs.settings().initialQuorums();
    boolean isAlone = quorums != null && quorums.size() == 1;
    if (isDiscoveryDone || (isAlone && now - listensSince < Membership.LISTEN)) {
      return;
    }
    isDiscoveryDone =
        inputs.table().activeNanos() >= inputs.settings().suspectTimeout()
            || Stream.concat(inputs.contacts().stream(), callers.stream())
                .allMatch(address -> isAccountedFor(inputs, address));
  }

  private static boolean isAccountedFor(StepInputs inputs, Address address) {
    String cluster = inputs.nodeRecord().clusterId();
    return inputs
        .table()
        .at(address)
        .map(peer -> !peer.isEvidenceFor(cluster) || peer.isVerified(cluster, inputs.incarnation()))
        .orElseGet(() -> isSilentToPeers(inputs, address));
  }

  /** Whether another member has already waited for a silence for the member at an address. */
  private static boolean isSilentToPeers(StepInputs inputs, Address address) {
    return inputs.nodeRecord().isFormed()
        && inputs.verifiedPeers().stream()
            .flatMap(peer -> peer.report.observations().silent().stream())
            .flatMap(name -> inputs.latest().node(name).stream())
            .anyMatch(node -> node.address().equals(address));
  }

  /** Updates {@link #isDone}. The record must be durable, with all evidence from the reports. */
  void conclude(StepInputs inputs) {
    isDone =
        isDone
            || (isDiscoveryDone
                && inputs.progress().leaderHistory() != null
                && !awaitsComparison(inputs)
                && !awaitsReplay(inputs)
                && !canLearnLaterEpoch(inputs)
                && CopyCheck.missing(inputs).isEmpty()
                && unknownListed(inputs).isEmpty()
                && !PeerEvidence.awaitsProofOfClaim(inputs));
  }

  /** Logs are compared only after the replay, which may have used up the time for listening. */
  private boolean awaitsComparison(StepInputs inputs) {
    return inputs.table().activeNanos() - replayingAt < inputs.settings().suspectTimeout()
        && inputs.ownPeers().stream()
            .filter(peer -> peer.isConnected && peer.progress().leaderHistory() != null)
            .anyMatch(
                peer -> !peer.isVerified(inputs.nodeRecord().clusterId(), inputs.incarnation()));
  }

  /** Whether a peer can show this node that its epoch is over, in which case no vote is needed. */
  private static boolean canLearnLaterEpoch(StepInputs inputs) {
    return inputs.verifiedPeers().stream()
        .filter(peer -> peer.isConnected && peer.progress().learns())
        .anyMatch(peer -> peer.progress().epoch() > inputs.progress().epoch());
  }

  /**
   * Whether a voter runs, but is still replaying a log that reaches beyond this node's state. An
   * election could not read that log yet, and this disk may be an older copy that lacks its votes.
   */
  private static boolean awaitsReplay(StepInputs inputs) {
    List<Peer> peers = inputs.ownPeers();
    return inputs.table().activeNanos() < SILENCES_PER_REPLAY * inputs.settings().suspectTimeout()
        && peers.stream().noneMatch(peer -> peer.progress().hearsLeader())
        && peers.stream()
            .filter(peer -> peer.isConnected && peer.progress().replays())
            .filter(peer -> inputs.latest().isVoterDisk(peer.report.name(), peer.report.disk()))
            .anyMatch(
                peer -> peer.report.observations().durableSlot() > inputs.progress().applied());
  }

  /** Returns what the check is waiting for. */
  static StateReason whyBlocked(StepInputs inputs) {
    List<String> unknown = unknownListed(inputs);
    List<String> missing = CopyCheck.missing(inputs);
    if (!unknown.isEmpty()) {
      return new StateReason.UnknownListed(unknown);
    }
    return CopyCheck.awaitedMove(inputs)
        .orElse(
            missing.isEmpty()
                ? StateReason.Simple.PEERS_HAVE_NOT_ANSWERED
                : new StateReason.CopyAwaits(missing));
  }

  /**
   * Returns the listed members that a cluster of one has never heard of, and that do not answer.
   * The disk may be left over from a trial, in which case their reports will fence it.
   */
  private static List<String> unknownListed(StepInputs inputs) {
    return inputs.settings().awaitsListed() && inputs.latest().nodes().size() == 1
        ? inputs.silentStrangers()
        : List.of();
  }
}
