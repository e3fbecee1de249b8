package synod.membership;

import org.jspecify.annotations.Nullable;

/**
 * The answer to a {@link ChangeRequest}.
 *
 * @param members the latest epoch that the node has heard of; null if it has no cluster
 * @param detail why the change was not made; empty on success
 */
public record ChangeResult(Status status, @Nullable Members members, String detail) {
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
}
