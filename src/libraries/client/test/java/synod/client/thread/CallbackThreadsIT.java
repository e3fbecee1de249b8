package synod.client.thread;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

class CallbackThreadsIT {
  /** A scheduler whose threads never make progress, and whose timers the test runs. */
  private record Stalled(Queue<Runnable> timers, Queue<Runnable> threads) implements Scheduler {
    @Override
    public long nanoTime() {
      return 0;
    }

    @Override
    public Future<?> later(Duration delay, Runnable task) {
      timers.add(task);
      return new CompletableFuture<>();
    }

    @Override
    public Executor callbacks() {
      return threads::add;
    }
  }

  @Test
  void blockedCallbacksAddOneThreadPerCheck() {
    Stalled scheduler = new Stalled(new ArrayDeque<>(), new ArrayDeque<>());
    CompletionQueue queue = new CompletionQueue(scheduler);
    for (int i = 0; i < 5000; i++) {
      queue.execute(() -> {});
    }
    for (int i = 0; i < 10; i++) {
      scheduler.timers().remove().run();
    }
    assertThat(scheduler.threads()).hasSize(11);
  }

  @Test
  void aCallbackThreadDoesNotInheritTheContextClassLoader() {
    Set<Thread> existing = Thread.getAllStackTraces().keySet();
    CompletableFuture<Void> proceed = new CompletableFuture<>();
    Thread caller = Thread.currentThread();
    ClassLoader original = caller.getContextClassLoader();
    caller.setContextClassLoader(new ClassLoader() {});
    try {
      // Occupies the idle threads until the pool has to create one.
      Thread thread;
      do {
        CompletableFuture<Thread> running = new CompletableFuture<>();
        SystemScheduler.CALLBACKS.execute(
            () -> {
              running.complete(Thread.currentThread());
              proceed.join();
            });
        thread = running.join();
      } while (existing.contains(thread));
      assertThat(thread.getContextClassLoader()).isSameAs(SystemScheduler.class.getClassLoader());
    } finally {
      caller.setContextClassLoader(original);
      proceed.complete(null);
    }
  }
}
