package synod.cli.transfer;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import synod.cli.io.CancellableWaits;
import synod.cli.transfer.format.Row;
import synod.client.SynodClient;
import synod.client.WriteOptions;
import synod.client.access.InternalClient;
import synod.client.exception.RefusedException;
import synod.client.exception.SynodException;
import synod.client.internal.ClientErrorMapper;
import synod.model.KeyRange;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.internal.RequestLimits;
import synod.model.internal.Result;
import synod.model.internal.Transaction;
import synod.model.internal.Transaction.CompareTarget;
import synod.model.internal.Transaction.Comparison;
import synod.model.internal.Transaction.Relation;
import synod.model.internal.Transaction.Step;

/**
 * Writes rows in transactions, several of which are in flight. No key may appear twice, so their
 * order does not matter. After a {@link SynodException}, only the counts may be read. Not
 * thread-safe.
 */
final class Loader {
  private static final int BATCH_BYTES = 128 * 1024;
  private static final int BATCHES_IN_FLIGHT = 32;
  private static final int BYTES_IN_FLIGHT = 2 * 1024 * 1024;

  /**
   * @param changes completes with the number of keys that were written
   */
  private record Batch(List<Row> rows, long bytes, CompletionStage<Integer> changes) {}

  private final SynodClient client;
  private final Duration timeout;
  private final boolean ifAbsent;
  private final LongConsumer progress;

  /** In the order of the file. Invariant: every row before the first batch is done. */
  private final Deque<Batch> inFlight = new ArrayDeque<>();

  private List<Row> pending = new ArrayList<>();
  private long pendingBytes;

  /** A nested transaction's step counts against the limit too. Lowered if the cluster refuses. */
  private int batchRows = RequestLimits.DEFAULT_OPERATIONS - 1;

  private long done;
  private long written;
  private long lastLine;

  /**
   * @param progress receives each new value of {@link #done}
   */
  Loader(SynodClient client, Duration timeout, boolean ifAbsent, LongConsumer progress) {
    this.client = client;
    this.timeout = timeout;
    this.ifAbsent = ifAbsent;
    this.progress = progress;
  }

  /** Queues a row. Blocks while too much is in flight. */
  void add(Row row) {
    if (pending.size() >= batchRows || pendingBytes + bytes(row) > BATCH_BYTES) {
      sendPending();
    }
    pending.add(row);
    pendingBytes += bytes(row);
  }

  /** Waits until all rows are done. */
  void finish() {
    sendPending();
    while (!inFlight.isEmpty()) {
      awaitFirst();
    }
  }

  /** Returns the number of rows, from the first one on, that the cluster has confirmed. */
  long done() {
    return done;
  }

  /** Returns how many of the confirmed rows were written, because their condition held. */
  long written() {
    return written;
  }

  /** Returns the line of the last confirmed row. */
  long lastLine() {
    return lastLine;
  }

  private void sendPending() {
    if (pending.isEmpty()) {
      return;
    }
    while (inFlight.size() >= BATCHES_IN_FLIGHT || bytesInFlight() > BYTES_IN_FLIGHT) {
      awaitFirst();
    }
    inFlight.add(send(pending));
    pending = new ArrayList<>();
    pendingBytes = 0;
  }

  private long bytesInFlight() {
    return inFlight.stream().mapToLong(Batch::bytes).sum();
  }

  private void awaitFirst() {
    Batch batch = inFlight.removeFirst();
    List<Row> rows = batch.rows();
    try {
      written += CancellableWaits.result(batch.changes());
      done += rows.size();
      lastLine = rows.getLast().line();
      progress.accept(done);
    } catch (RefusedException e) {
      if (e.reason() != Reason.INVALID || rows.size() == 1) {
        throw e;
      }
      // The cluster's limits for a transaction are below the defaults.
      int half = rows.size() / 2;
      batchRows = Math.min(batchRows, half);
      inFlight.addFirst(send(rows.subList(half, rows.size())));
      inFlight.addFirst(send(rows.subList(0, half)));
    }
  }

  private Batch send(List<Row> rows) {
    long bytes = rows.stream().mapToLong(Loader::bytes).sum();
    return new Batch(rows, bytes, rows.size() == 1 ? put(rows.getFirst()) : transact(rows));
  }

  /** The largest value fits into a put, but not into a transaction. */
  private CompletionStage<Integer> put(Row row) {
    WriteOptions options = WriteOptions.DEFAULT.withTimeout(timeout);
    return client
        .put(row.key(), row.value(), ifAbsent ? options.ifAbsent() : options)
        .thenApply(result -> result.isApplied() ? 1 : 0);
  }

  /** The client's own builder cannot give each put its own condition. */
  private CompletionStage<Integer> transact(List<Row> rows) {
    Transaction all = new Transaction(List.of(), rows.stream().map(this::step).toList(), List.of());
    return InternalClient.operations(client)
        .write(
            new Command.Transact(all),
            timeout,
            outcome ->
                ClientErrorMapper.expect(Result.Transacted.class, outcome.result()).changes());
  }

  private Step step(Row row) {
    Step put = new Transaction.Put(row.key(), row.value(), 0, false);
    if (!ifAbsent) {
      return put;
    }
    Comparison isAbsent =
        new Comparison(
            KeyRange.of(row.key()), CompareTarget.MOD_REVISION, Relation.EQUAL, 0, new byte[0]);
    return new Transaction.NestedTransaction(
        new Transaction(List.of(isAbsent), List.of(put), List.of()));
  }

  private static long bytes(Row row) {
    return (long) row.key().length + row.value().length;
  }
}
