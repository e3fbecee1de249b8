package synod.model.request;

import synod.model.Query;
import synod.model.Result;

/** The outcome of a request. */
public sealed interface Outcome {
  /**
   * The command was chosen and applied, with this result.
   *
   * @param slot the slot of the attempt that was answered
   */
  record Written(Result result, long slot) implements Outcome {}

  /**
   * @param appliedSlot the last slot applied in the state that was read
   */
  record Answered(Query.Answer answer, long appliedSlot) implements Outcome {}

  /** Certainly not applied, now or later. */
  record Refused(Reason reason, String detail) implements Outcome {}

  /** A write that may or may not be applied, now or later. */
  record Unknown(String detail) implements Outcome {}

  /** The reason for refusing a request. */
  enum Reason {
    /** The request itself is wrong: a limit is exceeded, a session's numbers don't fit. */
    INVALID,
    /** The gateway's limit on requests in flight is reached. */
    OVERLOADED,
    /** It would add to the store, and a node's disk quota is used up. */
    QUOTA_EXCEEDED,
    /** The gateway is down, there is no leader, or no quorum answers. */
    UNAVAILABLE
  }
}
