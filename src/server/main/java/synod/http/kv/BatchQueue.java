package synod.http.kv;

import static java.util.Objects.requireNonNull;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import synod.model.request.ClientCodec;
import synod.server.FairQueue;

/**
 * Limits the requests of batches that start in one turn of the event loop. Any number of batches
 * can become ready together, for example when the memory for which they waited is released. Client
 * addresses take turns. Confined to the event loop.
 *
 * <p>Invariant: a turn starts less than {@link #WORK_PER_TURN} of work, plus one batch.
 */
final class BatchQueue {
  /** Work is counted in requests and their {@linkplain ClientCodec#parts parts}. */
  static final int WORK_PER_TURN = 2 * ClientCodec.MAX_REQUESTS;

  private record Waiting(long work, CompletableFuture<Void> turn) {}

  private final Executor nextTurn;
  private final FairQueue<String, Waiting> waiting = new FairQueue<>();

  /** The work of this turn. Positive exactly while {@link #beginTurn} is scheduled. */
  private long started;

  /**
   * @param nextTurn runs a task after the loop has polled the network and run its queued tasks
   */
  BatchQueue(Executor nextTurn) {
    this.nextTurn = nextTurn;
  }

  /** Returns a stage that completes when the batch may start, which is usually at once. */
  CompletionStage<Void> awaitTurn(String client, long work) {
    Waiting batch = new Waiting(Math.max(1, work), new CompletableFuture<>());
    waiting.add(client, batch);
    startWaiting();
    return batch.turn();
  }

  private void beginTurn() {
    started = 0;
    startWaiting();
  }

  private void startWaiting() {
    while (started < WORK_PER_TURN && !waiting.isEmpty()) {
      Waiting next = requireNonNull(waiting.poll());
      if (started == 0) {
        nextTurn.execute(this::beginTurn);
      }
      started += next.work();
      next.turn().complete(null);
    }
  }
}
