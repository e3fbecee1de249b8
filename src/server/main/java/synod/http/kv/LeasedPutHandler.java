package synod.http.kv;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import synod.http.io.RequestOptions;
import synod.model.Command;
import synod.model.Command.Condition;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.KvLimits;
import synod.model.Principal;
import synod.model.Query;
import synod.model.Result;
import synod.model.Selection;
import synod.model.Transaction;
import synod.model.Transaction.Relation;
import synod.model.Transaction.Target;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.node.service.ClientGateway;

/**
 * A put that attaches its key to a lease. This requires a transaction, whose result lacks some
 * fields of a put's result; those fields are read at the transaction's revision.
 */
final class LeasedPutHandler {
  private static final byte[] NO_VALUE = {};

  private final ClientGateway gateway;
  private final Principal client;
  private final KeyRange key;
  private final Condition condition;
  private final boolean prev;

  /**
   * @param prev whether the result includes the previous value
   */
  LeasedPutHandler(
      ClientGateway gateway, Principal client, byte[] key, Condition condition, boolean prev) {
    this.gateway = gateway;
    this.client = client;
    this.key = KeyRange.of(key);
    this.condition = condition;
    this.prev = prev;
  }

  /** Completes with the same kind of outcome as a put without a lease. */
  CompletionStage<Outcome> submit(
      byte[] value, long lease, Request.Stamp session, Duration timeout) {
    Transaction put =
        new Transaction(
            comparisons(), List.of(new Transaction.Put(key.key(), value, lease, prev)), List.of());
    Command command = new Command.Transact(put);
    RequestOptions.check(KvLimits.check(command));
    return gateway
        .submit(client, new Operation.Write(command), session, timeout)
        .thenCompose(
            outcome ->
                outcome instanceof Outcome.Written written
                        && written.result() instanceof Result.Transacted done
                    ? result(put, done, timeout)
                        .thenApply(result -> new Outcome.Written(result, written.slot()))
                    : CompletableFuture.completedFuture(outcome));
  }

  private List<Transaction.Comparison> comparisons() {
    if (condition instanceof Condition.ModRevision expected) {
      return List.of(modRevision(Relation.EQUAL, expected.revision()));
    }
    if (condition instanceof Condition.Absent) {
      return List.of(modRevision(Relation.EQUAL, 0));
    }
    return condition instanceof Condition.Present
        ? List.of(modRevision(Relation.NOT_EQUAL, 0))
        : List.of();
  }

  private Transaction.Comparison modRevision(Relation relation, long revision) {
    return new Transaction.Comparison(key, Target.MOD_REVISION, relation, revision, NO_VALUE);
  }

  private CompletionStage<Result> result(
      Transaction put, Result.Transacted done, Duration timeout) {
    Selection numbers =
        new Selection(
            key,
            0,
            Selection.Order.KEY,
            false,
            Selection.Bounds.NONE,
            Selection.Bounds.NONE,
            Selection.Content.KEYS);
    return read(new Query.Range(numbers, done.revision()), done, timeout)
        .thenCompose(
            now -> {
              if (!done.succeeded().get(0)) {
                return CompletableFuture.completedFuture(
                    new Result.ConditionFailed(now == null ? 0 : now.modRevision()));
              }
              long version = now == null ? 0 : now.version();
              return (prev
                      ? read(put.reads(done).get(0), done, timeout)
                      : CompletableFuture.<KeyValue>completedFuture(null))
                  .thenApply(before -> new Result.Applied(done.revision(), version, before));
            });
  }

  /** Reads the key; null if it doesn't exist, or if the revision is no longer readable. */
  private CompletionStage<KeyValue> read(
      Query.Range query, Result.Transacted done, Duration timeout) {
    return gateway
        // A caller who may make this conditional put may also see this information about the key.
        .submit(Principal.NODE, new Operation.StaleRead(query, done.revision()), null, timeout)
        .thenApply(
            outcome ->
                outcome instanceof Outcome.Answered answered
                        && answered.answer() instanceof Query.RangeAnswer found
                        && !found.entries().isEmpty()
                    ? found.entries().get(0)
                    : null);
  }
}
