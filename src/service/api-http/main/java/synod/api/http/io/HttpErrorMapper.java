package synod.api.http.io;

import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.request.Outcome;

/** Maps failed operations to the problems that are reported to the client. */
public final class HttpErrorMapper {
  private HttpErrorMapper() {}

  /** Returns the error response for an outcome that has no answer or result. */
  public static Problem of(Outcome outcome) {
    if (outcome instanceof Outcome.Unknown unknown) {
      return new Problem(Problem.Type.OUTCOME_UNKNOWN, unknown.detail());
    }
    if (outcome instanceof Outcome.Refused refused) {
      return new Problem(
          switch (refused.reason()) {
            case INVALID -> Problem.Type.INVALID_REQUEST;
            case OVERLOADED -> Problem.Type.OVERLOADED;
            case QUOTA_EXCEEDED -> Problem.Type.QUOTA_EXCEEDED;
            case UNAVAILABLE, CLOSED -> Problem.Type.UNAVAILABLE;
            case UNAUTHENTICATED -> Problem.Type.UNAUTHORIZED;
            case PERMISSION_DENIED -> Problem.Type.FORBIDDEN;
          },
          refused.detail());
    }
    throw new IllegalStateException("the gateway gave an outcome of another kind: " + outcome);
  }

  /**
   * Returns the answer to a read.
   *
   * @throws Problem if the read failed
   */
  public static <A extends Query.Answer> A answer(Outcome outcome, Class<A> type) {
    return answer(outcome, type, Query.Range.LATEST);
  }

  /** Like {@link #answer(Outcome, Class)}, for a read at the given revision. */
  public static <A extends Query.Answer> A answer(Outcome outcome, Class<A> type, long revision) {
    if (!(outcome instanceof Outcome.Answered answered)) {
      throw of(outcome);
    }
    if (!(answered.answer() instanceof Query.Unreadable unreadable)) {
      return type.cast(answered.answer());
    }
    if (revision >= unreadable.oldest()) {
      throw new Problem(
              Problem.Type.CONFLICT, "the store is only at revision " + unreadable.revision())
          .with("revision", unreadable.revision());
    }
    throw new Problem(
            Problem.Type.COMPACTED,
            "revision "
                + revision
                + " cannot be read any more; the oldest one is "
                + unreadable.oldest())
        .with("oldest", unreadable.oldest())
        .with("revision", unreadable.revision());
  }

  /** Returns the error response for a command that failed without changing anything. */
  public static Problem of(Result result) {
    if (result instanceof Result.NotFound) {
      return new Problem(Problem.Type.KEY_NOT_FOUND, "there is nothing to delete");
    }
    if (result instanceof Result.ConditionFailed failed) {
      boolean exists = failed.modRevision() > 0;
      return new Problem(
              Problem.Type.CONDITION_FAILED,
              exists
                  ? "the key is at revision " + failed.modRevision() + "; nothing was changed"
                  : "the key does not exist; nothing was changed")
          .with("currentRevision", exists ? failed.modRevision() : null);
    }
    if (result instanceof Result.LeaseNotFound) {
      return new Problem(Problem.Type.LEASE_NOT_FOUND, "there is no such lease, or it has ended");
    }
    if (result instanceof Result.TooExpensive) {
      return new Problem(
          Problem.Type.OVERLOADED,
          "the comparisons examine too many keys or values: narrow their ranges, or retry later");
    }
    return ofSession(result);
  }

  private static Problem ofSession(Result result) {
    if (result instanceof Result.SessionExpired) {
      return new Problem(
          Problem.Type.SESSION_EXPIRED,
          "this attempt changed nothing; the result of earlier attempts is no longer known");
    }
    if (result instanceof Result.AlreadyAcknowledged) {
      return new Problem(
          Problem.Type.ALREADY_ACKNOWLEDGED,
          "the session has acknowledged this sequence number before; nothing was changed now");
    }
    if (result instanceof Result.OutsideWindow) {
      return Problem.invalid(
          "the sequence number is outside the window after the acknowledged number");
    }
    if (result instanceof Result.TooManySessions) {
      return new Problem(
          Problem.Type.TOO_MANY_SESSIONS,
          "too many sessions are open, for this client or in total: close some, or wait until they expire; GET /v1/sessions lists their owners");
    }
    return new Problem(
        Problem.Type.CONFLICT,
        "the session used this sequence number for another command, whose result is unchanged");
  }
}
