package synod.api.etcd.kv;

import synod.api.etcd.rpc.EtcdError;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.request.Outcome;

/** Extracts results from the gateway's outcomes, and maps failures to etcd errors. */
public final class EtcdErrorMapper {
  private EtcdErrorMapper() {}

  /**
   * Returns the answer to a query.
   *
   * @throws EtcdError if the query failed
   */
  public static Query.Answer answer(Outcome outcome) {
    if (!(outcome instanceof Outcome.Answered answered)) {
      throw EtcdError.of(outcome);
    }
    return answered.answer();
  }

  /**
   * Returns the result of a command.
   *
   * @throws EtcdError if the outcome contains no result
   */
  public static Result result(Outcome outcome) {
    if (!(outcome instanceof Outcome.Written written)) {
      throw EtcdError.of(outcome);
    }
    return written.result();
  }

  /**
   * Returns the result of a command that has succeeded.
   *
   * @throws EtcdError if the result is not of the expected type
   */
  static <R extends Result> R expect(Class<R> type, Result result) {
    if (!type.isInstance(result)) {
      throw error(result);
    }
    return type.cast(result);
  }

  /** Returns the etcd error for a command that failed without changing anything. */
  public static EtcdError error(Result result) {
    if (result instanceof Result.LeaseNotFound) {
      return EtcdError.LEASE_NOT_FOUND;
    }
    if (result instanceof Result.LeaseExists) {
      return EtcdError.LEASE_EXISTS;
    }
    if (result instanceof Result.TooManyLeases || result instanceof Result.TooExpensive) {
      return EtcdError.TOO_MANY_REQUESTS;
    }
    if (result instanceof Result.FutureRevision) {
      return EtcdError.FUTURE;
    }
    return EtcdError.TIMED_OUT;
  }
}
