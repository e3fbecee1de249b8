package synod.http.kv;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import synod.model.request.ClientCodec;
import synod.model.request.Request;
import synod.server.FairQueue;

/**
 * Limits the requests of batches that start in one turn of the event loop. Any number of batches
 * can become ready together, for example when the memory for which they waited is released. Client
 * addresses take turns. Confined to the event loop.
 *
 * <p>Invariant: a turn starts less than {@link #WORK_PER_TURN} of work, plus one group of requests.
 * A group has at most that much work, unless it is a single request.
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

  /**
   * Starts the requests of a batch in order, which usually happens at once.
   *
   * @return a stage that completes when all requests have been started
   */
  CompletionStage<Void> start(String client, List<Request> requests, Consumer<Request> begin) {
    List<CompletableFuture<Void>> groups = new ArrayList<>();
    int from = 0;
    while (from < requests.size()) {
      int to = from + 1;
      long work = work(requests.get(from));
      for (; to < requests.size() && work + work(requests.get(to)) <= WORK_PER_TURN; to++) {
        work += work(requests.get(to));
      }
      List<Request> group = requests.subList(from, to);
      groups.add(awaitTurn(client, work).thenRun(() -> group.forEach(begin)));
      from = to;
    }
    return CompletableFuture.allOf(groups.toArray(CompletableFuture[]::new));
  }

  private static long work(Request request) {
    return 1L + ClientCodec.parts(request.operation());
  }

  private CompletableFuture<Void> awaitTurn(String client, long work) {
    Waiting group = new Waiting(work, new CompletableFuture<>());
    waiting.add(client, group);
    startWaiting();
    return group.turn();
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
