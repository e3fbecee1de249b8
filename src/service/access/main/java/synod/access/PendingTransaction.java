package synod.access;

import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import synod.access.read.ResponseStreamer;
import synod.access.read.SliceSink;
import synod.access.read.Slices;
import synod.model.internal.Command;
import synod.model.internal.Principal;
import synod.model.internal.Result;
import synod.model.internal.TransactionAnalysis;
import synod.model.request.Outcome;
import synod.store.ReadView;
import synod.store.mvcc.TransactionPath;

/**
 * A read-only transaction that the {@link Store} has begun. It is evaluated when its response is
 * read, and otherwise behaves and fails as a {@link PendingRead} does. Confined to the event loop.
 */
public final class PendingTransaction {
  private final ResponseStreamer streamer;
  private final Principal client;
  private final Command.Transact command;
  private final CompletionStage<Outcome> barrier;

  PendingTransaction(
      ResponseStreamer streamer,
      Principal client,
      Command.Transact command,
      CompletionStage<Outcome> barrier) {
    this.streamer = streamer;
    this.client = client;
    this.command = command;
    this.barrier = barrier;
  }

  /** Completes when the gateway no longer holds the read. */
  public CompletionStage<?> barrier() {
    return barrier;
  }

  /** Whether the transaction is evaluated, and its response planned, in a single step. */
  public boolean isShort() {
    return TransactionAnalysis.readsSingleKeys(command.transaction());
  }

  /**
   * Evaluates the transaction in the latest view, and streams its response into a sink.
   *
   * @param open creates the slices from the transaction's result and that view, on any thread
   */
  public <T> CompletionStage<Void> send(
      BiFunction<Result, ReadView, Slices<T>> open, SliceSink<T> sink) {
    return barrier.thenCompose(
        outcome ->
            streamer.send(
                UnservedException.require(outcome).appliedSlot(),
                access -> access.authorize(client, command),
                isShort(),
                view -> {
                  TransactionPath path = view.path(command.transaction());
                  return Slices.after(path::advance, () -> open.apply(path.readOnlyResult(), view));
                },
                sink));
  }
}
