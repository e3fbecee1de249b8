package synod.access.loop;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import synod.logging.Log;

/**
 * A loop that borrows the threads that bring its tasks. A thread that finds the loop idle runs its
 * task itself, and any other thread leaves its task to that thread. A request thus changes threads
 * no more often than it would without a loop, and no thread ever waits. Thread-safe.
 */
public final class ThreadlessLoop implements Loop {
  /** The roles' thread also brings tasks, so a flood of requests must not keep a thread forever. */
  static final int MAX_TASKS_IN_A_ROW = 64;

  private final LongSupplier nanoClock;
  private final BiConsumer<Duration, Runnable> scheduler;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

  /** The thread that is running the tasks; null while the loop is idle. */
  private final AtomicReference<@Nullable Thread> runner = new AtomicReference<>();

  /**
   * @param scheduler runs a task after a delay, on any thread
   */
  public ThreadlessLoop(LongSupplier nanoClock, BiConsumer<Duration, Runnable> scheduler) {
    this.nanoClock = nanoClock;
    this.scheduler = scheduler;
  }

  @Override
  public boolean inEventLoop() {
    return Thread.currentThread().equals(runner.get());
  }

  @Override
  public long now() {
    return nanoClock.getAsLong();
  }

  @Override
  public void execute(Runnable task) {
    if (inEventLoop()) {
      task.run();
    } else {
      next(task);
    }
  }

  @Override
  public void next(Runnable task) {
    tasks.add(task);
    runQueued();
  }

  @Override
  public Timer after(Duration delay, Runnable task) {
    AtomicBoolean isCancelled = new AtomicBoolean();
    Runnable unlessCancelled =
        () -> {
          if (!isCancelled.get()) {
            task.run();
          }
        };
    scheduler.accept(delay, () -> next(unlessCancelled));
    return () -> isCancelled.set(true);
  }

  /** Looks at the queue again after each task, because another thread may have left one there. */
  private void runQueued() {
    for (int done = 0; !tasks.isEmpty(); done++) {
      if (done == MAX_TASKS_IN_A_ROW) {
        scheduler.accept(Duration.ZERO, this::runQueued);
        return;
      } else if (!runner.compareAndSet(null, Thread.currentThread())) {
        return;
      }
      try {
        Runnable task = tasks.poll();
        if (task != null) {
          task.run();
        }
      } catch (RuntimeException e) {
        Log.of(ThreadlessLoop.class).error("a task for a local request failed", e);
      } finally {
        runner.set(null);
      }
    }
  }
}
