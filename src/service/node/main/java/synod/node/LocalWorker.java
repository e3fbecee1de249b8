package synod.node;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.concurrent.Worker;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.internal.ReadPart;
import synod.model.internal.Result;
import synod.model.internal.Transaction;
import synod.model.internal.TransactionAnalysis;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.request.RequestLog;
import synod.node.request.RequestService;
import synod.node.runtime.ReaderThreads;
import synod.storage.file.StorageFailure;
import synod.storage.file.TransientStorageFailure;
import synod.store.ReadView;
import synod.store.ReadViews;
import synod.store.log.Descriptions;
import synod.store.mvcc.TransactionReads;

/**
 * Executes a client's operations through the gateway of a replica in the same JVM. It stops when it
 * is closed or the replica stops.
 */
public final class LocalWorker implements Worker {
  private final Synod replica;

  private final CompletableFuture<Object> stopped = new CompletableFuture<>();

  public LocalWorker(Synod replica) {
    this.replica = replica;
    replica.whenEnded().thenAccept(stopped::complete);
  }

  @Override
  public void submit(Operation operation, @Nullable Duration timeout, Consumer<Outcome> whenDone) {
    if (!RequestLog.shouldLog(operation)) {
      execute(operation, timeout, whenDone);
      return;
    }
    String node = replica.api().config().self().name();
    String request = Descriptions.of(operation);

    long start = System.nanoTime();
    RequestLog.received(node, request, "its application");
    execute(
        operation,
        timeout,
        outcome -> {
          RequestLog.answered(node, request, Descriptions.of(outcome), System.nanoTime() - start);
          whenDone.accept(outcome);
        });
  }

  private void execute(
      Operation operation, @Nullable Duration timeout, Consumer<Outcome> whenDone) {
    NodeApi nodeApi = replica.api();
    RequestService requests = nodeApi.requests();
    Optional<Outcome> tooShort = requests.refusalOfTtl(operation);
    if (tooShort.isPresent()) {
      whenDone.accept(tooShort.get());
      return;
    }
    Duration limit = timeout == null ? nodeApi.config().timing().requestTimeout() : timeout;
    CompletionStage<Outcome> outcome;
    if (operation instanceof Operation.Write write
        && write.command() instanceof Command.Transact transact
        && TransactionAnalysis.mayRead(transact.transaction())) {
      outcome =
          nodeApi
              .views()
              .reserveFor(
                  reservation ->
                      requests
                          .submitAsNode(operation, null, limit)
                          .thenCompose(
                              done -> withReads(nodeApi, done, transact.transaction(), reservation))
                          .whenComplete((ended, failure) -> reservation.close()));
    } else {
      outcome = requests.submitAsNode(operation, null, limit);
    }
    outcome.whenComplete(
        (done, failure) ->
            whenDone.accept(
                failure == null
                    ? done
                    : new Outcome.Unknown("the reply cannot be read: " + failure)));
  }

  private static CompletionStage<Outcome> withReads(
      NodeApi nodeApi,
      Outcome outcome,
      Transaction transaction,
      ReadViews.Reservation reservation) {
    if (!(outcome instanceof Outcome.Written written
        && written.result() instanceof Result.Transacted done)) {
      return CompletableFuture.completedFuture(outcome);
    }
    List<Query.Range> queries = TransactionAnalysis.reads(transaction, done);
    ReaderThreads readers = nodeApi.threads().readers();
    boolean isShort = queries.stream().allMatch(ReaderThreads::isShort);
    return CompletableFuture.supplyAsync(
        () -> written.with(read(queries, reservation, written.slot())),
        isShort ? readers.shortReads() : readers.longReads());
  }

  /**
   * Returns an empty result if the replica is being reopened; the client then queries the ranges.
   */
  private static List<ReadPart> read(
      List<Query.Range> queries, ReadViews.Reservation reservation, long slot) {
    try (ReadView view = reservation.pin(slot)) {
      if (view == null) {
        return List.of();
      }
      TransactionReads reads = new TransactionReads(view.keys(), queries);
      reads.plan(Long.MAX_VALUE);
      return reads.read();
    } catch (StorageFailure | TransientStorageFailure unreadable) {
      return List.of();
    }
  }

  @Override
  public void close() {
    stopped.complete(null);
  }

  @Override
  public CompletionStage<?> stopped() {
    return stopped;
  }
}
