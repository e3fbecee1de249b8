package synod.client.internal;

import synod.client.exception.LeaseEndedException;
import synod.client.exception.RefusedException;
import synod.model.Reason;
import synod.model.internal.Result;
import synod.model.request.Outcome;

/**
 * Converts the error results of writes to exceptions. A write with an error result has changed
 * nothing.
 */
public final class ClientErrorMapper {
  private ClientErrorMapper() {}

  /**
   * Returns the result if it has the expected type. Otherwise, throws the exception that
   * corresponds to the result.
   */
  public static <R extends Result> R expect(Class<R> type, Result result) {
    if (!type.isInstance(result)) {
      throw of(result);
    }
    return type.cast(result);
  }

  public static RuntimeException of(Result result) {
    if (result instanceof Result.LeaseNotFound) {
      return new LeaseEndedException("there is no such lease, or it has ended", null);
    }
    if (result instanceof Result.LeaseExists) {
      return invalid("a lease with this id already exists");
    }
    if (result instanceof Result.TooManyLeases) {
      return new RefusedException(
          Reason.OVERLOADED,
          "this user has too many open leases: revoke some, or wait until they expire");
    }
    if (result instanceof Result.TooExpensive) {
      return new RefusedException(
          Reason.OVERLOADED,
          "the comparisons examine too many keys or values: narrow their ranges, or retry later");
    }
    if (result instanceof Result.NotFound) {
      return invalid("a put cannot keep the value or lease of a key that doesn't exist");
    }
    if (result instanceof Result.Unreadable unreadable) {
      return invalid(
          "the transaction reads a compacted or future revision: " + unreadable.requested());
    }
    if (result instanceof Result.FutureRevision future) {
      return invalid("the store is only at revision " + future.revision());
    }
    return new IllegalStateException("unexpected result: " + result);
  }

  /** Returns whether every node would refuse the same request again. */
  public static boolean isPermanent(Outcome.Refused refusal) {
    return switch (refusal.reason()) {
      case INVALID, QUOTA_EXCEEDED, UNAUTHENTICATED, PERMISSION_DENIED -> true;
      case OVERLOADED, UNAVAILABLE, CLOSED -> false;
    };
  }

  private static RefusedException invalid(String detail) {
    return new RefusedException(Reason.INVALID, detail);
  }
}
