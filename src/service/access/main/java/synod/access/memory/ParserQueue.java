package synod.access.memory;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Parses expensive requests on another thread, with client addresses taking turns. Confined to the
 * event loop.
 *
 * <p>Invariant: a request is parsed only after the loop has taken the previous result. The size of
 * a result is not known in advance, so this leaves at most one result outside the memory budgets.
 */
public final class ParserQueue {
  private final Executor loop;
  private final Executor threads;

  private final FairQueue<String, Runnable> tasks = new FairQueue<>();
  private boolean isRunning;

  /**
   * @param loop queues a task on the event loop
   */
  public ParserQueue(Executor loop, Executor threads) {
    this.loop = loop;
    this.threads = threads;
  }

  /**
   * Queues a request.
   *
   * @param client the client's IP address
   * @param prepare runs on the loop when it is the request's turn, and returns the work for the
   *     other thread
   * @param done receives the result or the failure on the loop
   */
  public <T> void add(String client, Supplier<Supplier<T>> prepare, BiConsumer<T, Throwable> done) {
    tasks.add(
        client,
        () ->
            CompletableFuture.completedFuture(prepare)
                .thenApply(Supplier::get)
                .thenApplyAsync(Supplier::get, threads)
                .whenCompleteAsync(done, loop)
                .whenComplete((result, failure) -> startNext()));
    if (!isRunning) {
      startNext();
    }
  }

  private void startNext() {
    Runnable next = tasks.poll();
    isRunning = next != null;
    if (next != null) {
      next.run();
    }
  }
}
