package synod.platform.concurrent;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the timeouts and delays of {@link CompletableFuture}. Those share one thread with the
 * application, so a callback that blocks after the application's {@code orTimeout} stops them all.
 *
 * <p>Tasks, and the callbacks of futures that time out, run on one daemon thread, which exits when
 * it is idle. They must neither block nor call application code. Thread-safe.
 */
public final class Timers {
  private static final ScheduledThreadPoolExecutor TIMER =
      new ScheduledThreadPoolExecutor(1, Timers::newThread);

  static {
    TIMER.setRemoveOnCancelPolicy(true);
    TIMER.setKeepAliveTime(2, TimeUnit.SECONDS);
    TIMER.allowCoreThreadTimeOut(true);
  }

  private Timers() {}

  /** The thread inherits nothing, because it may outlive the application that has started it. */
  private static Thread newThread(Runnable task) {
    Thread thread =
        Thread.ofPlatform()
            .name("synod-timeouts")
            .daemon()
            .inheritInheritableThreadLocals(false)
            .unstarted(task);
    thread.setContextClassLoader(ClassLoader.getSystemClassLoader());
    return thread;
  }

  /** Runs a task after a delay, unless the result is cancelled. */
  public static Future<?> schedule(Duration delay, Runnable task) {
    return TIMER.schedule(task, TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
  }

  /** Like {@link CompletableFuture#delayedExecutor(long, TimeUnit, Executor)}. */
  @SuppressWarnings("FutureReturnValueIgnored") // An executor cannot cancel its tasks.
  public static Executor delayed(Duration delay, Executor executor) {
    return task -> schedule(delay, () -> executor.execute(task));
  }

  /** Like {@link CompletableFuture#completeOnTimeout}. */
  public static <T> CompletableFuture<T> completeOnTimeout(
      CompletableFuture<T> future, @Nullable T value, Duration timeout) {
    return limit(future, timeout, () -> future.complete(value));
  }

  /** Like {@link CompletableFuture#orTimeout}. */
  public static <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, Duration timeout) {
    return limit(future, timeout, () -> future.completeExceptionally(new TimeoutException()));
  }

  @SuppressWarnings("FutureReturnValueIgnored") // Cancelling a timer cannot fail.
  private static <T> CompletableFuture<T> limit(
      CompletableFuture<T> future, Duration timeout, Runnable expiry) {
    if (!future.isDone()) {
      Future<?> timer = schedule(timeout, expiry);
      future.whenComplete((_, _) -> timer.cancel(false));
    }
    return future;
  }
}
