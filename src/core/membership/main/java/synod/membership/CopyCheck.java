package synod.membership;

import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides for how long a new process doubts its disk, which may be an older copy. While it does,
 * its promises count only together with the logs of the other voters: see {@link
 * MembershipView#witnesses}.
 *
 * <p>A doubt ends when those voters have applied every slot that the disk may have forgotten,
 * because no proposer will then ask about these slots again.
 *
 * <p>Copied files get a new ID instead if the other voters are a quorum without copies. Otherwise,
 * as after the move of a whole cluster, they vote only once all voters have answered.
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
    RoleProgress own = inputs.progress();
    if (isConfirmed || !own.hearsLeader() || !missing(inputs).isEmpty()) {
      return isConfirmed;
    }
    List<Peer> witnesses = inputs.answeringVoters();
    if (target.isEmpty()) {
      target =
          OptionalLong.of(
              witnesses.stream()
                  .mapToLong(peer -> Math.max(peer.progress().applied(), durableSlot(peer)))
                  .reduce(own.applied(), Math::max));
    }
    LongSummaryStatistics applied =
        Stream.concat(witnesses.stream().map(Peer::progress), Stream.of(own))
            .mapToLong(RoleProgress::applied)
            .summaryStatistics();
    // A vote that no leader has recovered waits for the next write, which may never come.
    boolean isRecovered =
        witnesses.stream()
            .allMatch(peer -> peer.timeWithLeader() >= inputs.settings().suspectTimeout());
    long due = isRecovered ? Math.min(target.getAsLong(), applied.getMax()) : target.getAsLong();
    isConfirmed = applied.getMin() >= due;
    return isConfirmed;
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

  /** Whether copied files must not vote under their ID now. */
  static boolean forbidsVote(StepInputs inputs) {
    return !missing(inputs).isEmpty()
        || canBeReplaced(inputs, Set.of(MemberState.Kind.CHECKING, MemberState.Kind.VOTING));
  }

  /**
   * Whether copied files give up their ID now. If they vote already, as in a cluster that was
   * moved, they do so only when a voter goes missing before the doubt has ended.
   */
  static boolean needsNewId(StepInputs inputs, boolean hasChecked) {
    return canBeReplaced(inputs, Set.of(MemberState.Kind.VOTING))
        && (!hasChecked || !missing(inputs).isEmpty())
        && awaitedMove(inputs).isEmpty();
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
        .filter(_ -> canBeReplaced(inputs, Set.of(MemberState.Kind.VOTING)))
        .map(recorded -> new StateReason.Misplaced(inputs.settings().self(), recorded));
  }

  /**
   * The voters that would name the new ID are no copies, so they keep their IDs and their quorum.
   */
  private static boolean canBeReplaced(StepInputs inputs, Set<MemberState.Kind> states) {
    if (!inputs.nodeRecord().isCopy() || !inputs.settings().repairs()) {
      return false;
    }
    long originals =
        inputs.answeringVoters().stream()
            .map(peer -> peer.report)
            .filter(report -> report.doubt() != DiskDoubt.COPIED && report.repairs())
            .filter(report -> states.contains(report.state()))
            .count();
    return originals >= inputs.latest().quorum();
  }
}
