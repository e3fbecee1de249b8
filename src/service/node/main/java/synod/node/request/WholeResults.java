package synod.node.request;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.Transaction;
import synod.model.internal.TransactionAnalysis;
import synod.model.request.Outcome;
import synod.node.runtime.ReaderThreads;
import synod.storage.file.StorageFailure;
import synod.storage.file.TransientStorageFailure;
import synod.store.ReadView;
import synod.store.ReadViews;
import synod.store.mvcc.TransactionReads;

/**
 * Completes the outcomes of writes for callers in this JVM, which take all data at once. No budget
 * limits the memory of such an outcome. Thread-safe.
 */
record WholeResults(ReadViews views, ReaderThreads readers) {
  /** Submits a command, and adds its previous value or the entries that its transaction read. */
  CompletionStage<Outcome> of(Command command, Supplier<CompletionStage<Outcome>> submit) {
    if (command instanceof Command.Transact transact
        && TransactionAnalysis.mayRead(transact.transaction())) {
      return WriteViews.after(
          views, submit, (outcome, view) -> withReads(transact.transaction(), outcome, view));
    }
    return command.wantPrevious()
        ? WriteViews.after(views, submit, this::withPrevious)
        : submit.get();
  }

  private CompletionStage<Outcome> withPrevious(Outcome outcome, @Nullable ReadView view) {
    return outcome instanceof Outcome.Written written
            && written.result() instanceof Result.Applied applied
        ? read(
            view,
            true,
            same -> WriteViews.withPrevious(same, applied, written.slot()),
            Outcome.Unknown.PREVIOUS_LOST)
        : CompletableFuture.completedFuture(outcome);
  }

  /** If the entries are missing from the outcome, the client queries the ranges itself. */
  private CompletionStage<Outcome> withReads(
      Transaction transaction, Outcome outcome, @Nullable ReadView view) {
    if (!(outcome instanceof Outcome.Written written
        && written.result() instanceof Result.Transacted done)) {
      return CompletableFuture.completedFuture(outcome);
    }
    List<Query.Range> queries = TransactionAnalysis.reads(transaction, done);
    return read(
        view,
        queries.stream().allMatch(ReaderThreads::isShort),
        same -> {
          TransactionReads reads = new TransactionReads(same.keys(), queries);
          reads.plan(Long.MAX_VALUE);
          return written.with(reads.read());
        },
        written);
  }

  private CompletionStage<Outcome> read(
      @Nullable ReadView view,
      boolean isShort,
      Function<ReadView, Outcome> read,
      Outcome ifUnreadable) {
    if (view == null) {
      return CompletableFuture.completedFuture(ifUnreadable);
    }
    ReadView pinned = view.pin();
    return CompletableFuture.supplyAsync(
        () -> {
          try (pinned) {
            return read.apply(pinned);
          } catch (StorageFailure | TransientStorageFailure unreadable) {
            return ifUnreadable;
          }
        },
        isShort ? readers.shortReads() : readers.longReads());
  }
}
