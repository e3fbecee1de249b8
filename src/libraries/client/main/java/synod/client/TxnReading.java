package synod.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.ListIterator;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import synod.client.TxnResult.StepResult;
import synod.client.internal.ClientErrorMapper;
import synod.model.KeyValue;
import synod.model.internal.Query;
import synod.model.internal.ReadPart;
import synod.model.internal.Result;
import synod.model.internal.Transaction;
import synod.model.internal.Transaction.Step;
import synod.model.internal.TransactionAnalysis;
import synod.model.request.Outcome;

/**
 * Assembles the results of a transaction's steps. Normally, the node's reply includes the entries
 * that the steps read. If the node could not send all of them, the missing ranges are queried
 * separately.
 */
final class TxnReading {

  private final ClientContext client;
  private final @Nullable Duration timeout;
  private final Result.Transacted done;
  private final Iterator<Boolean> succeeded;
  private final Iterator<Integer> deleted;
  private final ListIterator<Query.Range> queries;
  private final long slot;

  /** The entries of the completely received reads, by query index. */
  private final Map<Integer, List<KeyValue>> received = new HashMap<>();

  private final List<CompletableFuture<StepResult>> steps = new ArrayList<>();

  TxnReading(
      ClientContext client,
      Transaction transaction,
      Outcome.Written written,
      @Nullable Duration timeout) {
    this.client = client;
    this.timeout = timeout;
    done = ClientErrorMapper.expect(Result.Transacted.class, written.result());
    slot = written.slot();
    succeeded = done.succeeded().iterator();
    deleted = done.deleted().iterator();
    queries = TransactionAnalysis.reads(transaction, done).listIterator();
    List<KeyValue> entries = new ArrayList<>();
    for (ReadPart part : written.reads()) {
      entries.addAll(part.entries());
      if (part.isLast()) {
        received.put(part.read(), entries);
        entries = new ArrayList<>();
      }
    }
    add(transaction);
  }

  /** Adds the steps of the branch that the transaction took. */
  private void add(Transaction transaction) {
    for (Step step : succeeded.next() ? transaction.success() : transaction.failure()) {
      if (step instanceof Transaction.NestedTransaction nested) {
        add(nested.transaction());
      } else if (step instanceof Transaction.Delete delete) {
        add(deleted.next(), delete.wantPrevious());
      } else {
        add(0, !(step instanceof Transaction.Put put) || put.wantPrevious());
      }
    }
  }

  private void add(int deletedKeys, boolean hasRead) {
    Query.Range query = hasRead ? queries.next() : null;
    List<KeyValue> entries = hasRead ? received.get(queries.previousIndex()) : List.of();
    if (entries != null) {
      steps.add(CompletableFuture.completedFuture(new StepResult(entries, deletedKeys, true)));
      return;
    }
    steps.add(
        new RangePaginator(client, Objects.requireNonNull(query), timeout)
            .run(ReadOptions.staleFrom(done.revision()))
            .handle(
                (read, failure) ->
                    failure == null
                        ? new StepResult(read.result().entries(), deletedKeys, true)
                        : new StepResult(List.of(), deletedKeys, false))
            .toCompletableFuture());
  }

  /** Completes when the entries of all steps have been read. */
  CompletionStage<TxnResult> result() {
    return CompletableFuture.allOf(steps.toArray(CompletableFuture[]::new))
        .thenApply(all -> steps.stream().map(CompletableFuture::join).toList())
        .thenApply(read -> new TxnResult(done.succeeded().get(0), done.revision(), read, slot));
  }
}
