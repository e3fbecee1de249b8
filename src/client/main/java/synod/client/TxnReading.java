package synod.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import synod.client.TxnResult.StepResult;
import synod.model.Query;
import synod.model.Result;
import synod.model.Transaction;
import synod.model.Transaction.Step;

/**
 * Fetches the entries that a transaction's steps read. The entries are not part of the
 * transaction's result, so that the store need not keep them for retries.
 */
final class TxnReading {

  private final SynodClient client;
  private final @Nullable Duration timeout;
  private final Result.Transacted done;
  private final Iterator<Boolean> succeeded;
  private final Iterator<Integer> deleted;
  private final Iterator<Query.Range> queries;
  private final List<CompletableFuture<StepResult>> steps = new ArrayList<>();

  TxnReading(
      SynodClient client,
      Transaction transaction,
      Result.Transacted done,
      @Nullable Duration timeout) {
    this.client = client;
    this.timeout = timeout;
    this.done = done;
    succeeded = done.succeeded().iterator();
    deleted = done.deleted().iterator();
    queries = transaction.reads(done).iterator();
    add(transaction);
  }

  /** Adds the steps of the branch that the transaction took. */
  private void add(Transaction transaction) {
    for (Step step : succeeded.next() ? transaction.success() : transaction.failure()) {
      if (step instanceof Transaction.Nested nested) {
        add(nested.transaction());
      } else if (step instanceof Transaction.Delete delete) {
        add(deleted.next(), delete.wantPrevious());
      } else {
        add(0, !(step instanceof Transaction.Put put) || put.wantPrevious());
      }
    }
  }

  private void add(int deletedKeys, boolean hasRead) {
    if (!hasRead) {
      steps.add(CompletableFuture.completedFuture(new StepResult(List.of(), deletedKeys, true)));
      return;
    }
    Query.Range query = queries.next();
    steps.add(
        new RangeReading(client, query, timeout)
            .run(ReadOptions.staleFrom(done.revision()))
            .handle(
                (read, failure) ->
                    failure == null
                        ? new StepResult(read.result().entries(), deletedKeys, true)
                        : new StepResult(List.of(), deletedKeys, false))
            .toCompletableFuture());
  }

  /** Completes when the entries of all steps have been read. */
  CompletionStage<TxnResult> result(long slot) {
    return CompletableFuture.allOf(steps.toArray(CompletableFuture[]::new))
        .thenApply(all -> steps.stream().map(CompletableFuture::join).toList())
        .thenApply(read -> new TxnResult(done.succeeded().get(0), done.revision(), read, slot));
  }
}
