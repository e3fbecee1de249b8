package synod.membership;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Decides for how long a new process doubts its disk, which may be an older copy. While it does,
 * its promises count only together with the logs of the other voters: see {@link
 * MembershipView#witnesses}.
 *
 * <p>A doubt ends when this node has durably recorded as chosen every slot that the disk may have
 * forgotten. Its acceptor then lets no candidate and no read overlook these slots.
 *
 * <p>Copied files vote once all voters have answered, so recognizing a copy costs nothing in a
 * complete cluster. While a voter is missing, they get a new ID if the others can name it.
 */
final class CopyCheck {
  private boolean isConfirmed;

  /** The highest slot that the witnesses held when this node first had them and a leader. */
  private OptionalLong target = OptionalLong.empty();

  CopyCheck(NodeRecord loaded) {
    isConfirmed = !loaded.isFormed(); // Such a disk has never voted.
  }

  DiskDoubt doubt(NodeRecord durable) {
    if (durable.isCopy()) {
      return DiskDoubt.COPIED;
    }
    return isConfirmed ? DiskDoubt.NONE : DiskDoubt.RESTARTED;
  }

  /** Returns whether the doubt has ended. The result never changes back. */
  boolean confirm(StepInputs inputs) {
    if (!isConfirmed && inputs.progress().hearsLeader() && missing(inputs).isEmpty()) {
      target = OptionalLong.of(nextTarget(inputs));
    }
    isConfirmed |= target.isPresent() && inputs.local().recordedSlot() >= target.getAsLong();
    return isConfirmed;
  }

  private long nextTarget(StepInputs inputs) {
    List<Peer> witnesses = inputs.answeringVoters();
    long applied =
        witnesses.stream()
            .mapToLong(peer -> peer.progress().applied())
            .reduce(inputs.progress().applied(), Math::max);
    long held =
        target.orElse(
            witnesses.stream().mapToLong(CopyCheck::durableSlot).reduce(applied, Math::max));
    // A vote that no leader has recovered waits for the next write, which may never come.
    boolean isRecovered =
        witnesses.stream()
            .allMatch(peer -> peer.timeWithLeader() >= inputs.settings().suspectTimeout());
    return isRecovered ? Math.min(held, applied) : held;
  }

  private static long durableSlot(Peer peer) {
    return peer.report.observations().durableSlot();
  }

  /**
   * Returns the nodes that a disk with copied files waits for; empty for any other disk. They
   * include listed nodes that the copy has never heard of, because the cluster may have grown.
   */
  static List<String> missing(StepInputs inputs) {
    if (!inputs.nodeRecord().isCopy()) {
      return List.of();
    }
    Members members = inputs.latest();
    List<String> answering =
        inputs.answeringVoters().stream().map(peer -> peer.report.name()).toList();
    Stream<String> voters =
        members.voterDisks().keySet().stream()
            .filter(name -> !name.equals(inputs.name()) && !members.isAbsent(name))
            .filter(name -> !answering.contains(name));
    return Stream.concat(voters, inputs.silentStrangers().stream()).toList();
  }

  /**
   * Whether copied files give up their ID now. That cannot be undone, so a voter must really be
   * missing, and not just be waiting for the comparison of the logs.
   */
  static boolean needsNewId(StepInputs inputs) {
    return canBeReplaced(inputs) && awaitedMove(inputs).isEmpty();
  }

  /**
   * Returns the move that must be recorded before copied files give up their ID. Only the disk with
   * the vote can move its member, and a new ID gets the vote only at the recorded address.
   */
  static Optional<StateReason> awaitedMove(StepInputs inputs) {
    return inputs
        .latest()
        .node(inputs.name())
        .map(Member::address)
        .filter(recorded -> !recorded.equals(inputs.address()))
        .filter(_ -> canBeReplaced(inputs))
        .map(recorded -> new StateReason.Misplaced(inputs.settings().self(), recorded));
  }

  /**
   * Whether a voter is missing, and the others can choose the epoch that names a new ID. They are
   * no copies, so they keep their IDs and their quorum, and they have space for that epoch.
   */
  private static boolean canBeReplaced(StepInputs inputs) {
    if (!inputs.settings().repairs()
        || missing(inputs).stream().allMatch(name -> isStarting(inputs, name))) {
      return false;
    }
    long originals =
        inputs.answeringVoters().stream()
            .map(peer -> peer.report)
            .filter(report -> report.doubt() != DiskDoubt.COPIED && report.repairs())
            .filter(report -> report.state() == MemberState.Kind.VOTING)
            .filter(report -> report.progress().accepts() && report.progress().learns())
            .count();
    return originals >= inputs.latest().quorum() && inputs.progress().accepts();
  }

  /** Whether a voter runs on its disk, and will answer once the logs have been compared. */
  private static boolean isStarting(StepInputs inputs, String name) {
    Members members = inputs.latest();
    return members
        .node(name)
        .flatMap(inputs::answering)
        .filter(peer -> peer.isEvidenceFor(members.cluster()))
        .filter(peer -> members.isVoterDisk(name, peer.report.disk()))
        .isPresent();
  }
}
