package synod.server;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Parses expensive requests on another thread, in the order of their arrival. Confined to the event
 * loop.
 *
 * <p>Invariant: a request is parsed only after the loop has taken the previous result. The size of
 * a result is not known in advance, so this leaves at most one result outside the memory budgets.
 */
public final class ParserQueue {
  private final Executor loop;
  private final Executor threads;

  /** The first task is running. */
  private final Queue<Runnable> tasks = new ArrayDeque<>();

  /**
   * @param loop queues a task on the event loop
   */
  ParserQueue(Executor loop, Executor threads) {
    this.loop = loop;
    this.threads = threads;
  }

  /**
   * Queues a request.
   *
   * @param prepare runs on the loop when it is the request's turn, and returns the work for the
   *     other thread
   * @param done receives the result or the failure on the loop
   */
  public <T> void add(Supplier<Supplier<T>> prepare, BiConsumer<T, Throwable> done) {
    tasks.add(
        () ->
            CompletableFuture.completedFuture(prepare)
                .thenApply(Supplier::get)
                .thenApplyAsync(Supplier::get, threads)
                .whenCompleteAsync(done, loop)
                .whenComplete((result, failure) -> startNext()));
    if (tasks.size() == 1) {
      tasks.element().run();
    }
  }

  private void startNext() {
    tasks.remove();
    if (!tasks.isEmpty()) {
      tasks.element().run();
    }
  }
}
