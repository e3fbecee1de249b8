package synod.client.thread;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The JVM's monotonic clock, and real threads. All clients share the threads, which are daemons and
 * exit when idle. Their context class loader is the one that loaded the client.
 */
public final class SystemScheduler implements Scheduler {
  private static final int IDLE_SECONDS = 10;

  /** Runs application code. The pool is unbounded, so tasks never queue. */
  public static final Executor CALLBACKS =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          daemons("synod-callbacks-"));

  /**
   * The JDK's shared timer thread is not used, because it runs the application's {@code orTimeout}
   * callbacks, which could delay the renewal of leases.
   */
  private static final ScheduledThreadPoolExecutor TIMERS =
      new ScheduledThreadPoolExecutor(1, daemons("synod-timer-"));

  static {
    TIMERS.setRemoveOnCancelPolicy(true);
    TIMERS.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    TIMERS.allowCoreThreadTimeOut(true);
  }

  private final Executor completions = new CompletionQueue(this);

  private static ThreadFactory daemons(String prefix) {
    AtomicInteger count = new AtomicInteger();
    return task -> {
      Thread thread = new Thread(task, prefix + count.incrementAndGet());
      thread.setDaemon(true);
      // The creating thread may belong to an embedded replica, whose class loader is private.
      thread.setContextClassLoader(SystemScheduler.class.getClassLoader());
      return thread;
    };
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public Future<?> later(Duration delay, Runnable task) {
    return TIMERS.schedule(task, TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
  }

  @Override
  public Executor callbacks() {
    return CALLBACKS;
  }

  @Override
  public Executor completions() {
    return completions;
  }
}
