package synod.membership;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a {@link ChangeRequest}.
 *
 * @param members the latest epoch that the node has heard of; null if it has no cluster
 * @param reason why the change was not made; empty on success
 */
public record ChangeResult(Status status, @Nullable Members members, Optional<Reason> reason) {
  /** The outcome of a change. */
  public enum Status {
    /** The new epoch has a leader, so the removed machines can be shut down. */
    DONE,
    /** The proposed members cannot form a cluster. */
    INVALID,
    /** A concurrent change has replaced the members. */
    OTHER_EPOCH,
    /** The change would be unsafe or pointless now. Nothing has changed. */
    REFUSED,
    /** The change may have taken effect, or may do so later. All machines must keep running. */
    UNKNOWN
  }

  /** Why a change has not succeeded. */
  public sealed interface Reason {}

  /** The reasons that need no details. */
  public enum Simple implements Reason {
    LIST_HAS_CHANGED,
    NO_PROPOSER_ANSWERS,
    NOT_POLLED_IN_TIME,
    NOT_CHOSEN_IN_TIME,
    NO_NEW_LEADER_IN_TIME,
    /** A later change hides whether this change has taken effect. */
    OVERTAKEN
  }

  /** The list or the quorums break a rule: see {@link MemberRules}. */
  public record Invalid(String problems) implements Reason {}

  /** A node in this state takes no changes. */
  public record WrongState(MemberState state) implements Reason {}

  /** The named node has not heard of the epoch on which the request is based. */
  public record UnknownEpoch(String name, long epoch) implements Reason {}

  /** A member that should get a vote could not use it now. */
  public record CannotPromote(Ineligible member) implements Reason {}

  /** Fewer than a quorum of the new acceptors could vote now. */
  public record NoHealthyQuorum(int quorum, List<String> fit, List<Ineligible> ineligible)
      implements Reason {}

  /** More votes would make a minority of these members, which list only each other. */
  public record FoundersAreOutgrown(List<String> names) implements Reason {}

  /** Why a member could not vote in the next epoch now. */
  public sealed interface Ineligible {
    String name();

    record Silent(String name) implements Ineligible {}

    record NotJoined(String name) implements Ineligible {}

    /** The acceptor or the learner does not run, or the disk is full. */
    record RoleIsDown(String name) implements Ineligible {}

    record Lags(String name, long slots) implements Ineligible {}

    /** The member runs with this disk, which the next epoch would not name. */
    record OtherDisk(String name, String disk) implements Ineligible {}

    record NotAtNewAddress(String name) implements Ineligible {}
  }
}
