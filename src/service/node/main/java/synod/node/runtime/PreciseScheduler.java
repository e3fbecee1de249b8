package synod.node.runtime;

import akka.actor.AbstractScheduler;
import akka.actor.Cancellable;
import akka.actor.Scheduler.TaskRunOnClose;
import akka.event.LoggingAdapter;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.typesafe.config.Config;
import java.io.Closeable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;
import synod.node.loop.NodeLoop;

/**
 * An Akka scheduler whose thread sleeps until the next timer is due. Akka's default scheduler
 * instead wakes up every 10 ms and fires timers up to 20 ms late.
 *
 * <p>A timer that is set on a {@link NodeLoop} belongs to that loop's work. It fires on the loop,
 * which saves waking this scheduler's thread twice.
 *
 * <p>Akka instantiates this class by the name given in the configuration.
 */
public final class PreciseScheduler extends AbstractScheduler implements Closeable {
  private static final double PER_SECOND_MAX = 1_000;

  /** A loop's timers may be a millisecond late, which matters for shorter delays. */
  private static final long MIN_LOOP_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final ScheduledThreadPoolExecutor timers;

  /** Akka's shutdown tasks, which {@link #close} runs if they are pending. */
  @GuardedBy("this")
  private final Map<Future<?>, Runnable> shutdownTasks = new HashMap<>();

  /** The constructor that Akka calls by reflection. */
  public PreciseScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {
    timers =
        new ScheduledThreadPoolExecutor(
            1,
            threads,
            (task, pool) -> {
              throw new IllegalStateException("the actor system's timers have ended");
            });
    timers.setRemoveOnCancelPolicy(true);
  }

  /**
   * @throws IllegalStateException if the scheduler is closed
   */
  @Override
  public synchronized Cancellable scheduleOnce(
      FiniteDuration delay, Runnable action, ExecutionContext executor) {
    AtomicReference<State> state = new AtomicReference<>(State.PENDING);
    Future<?> timer =
        threadFor(delay, action)
            .schedule(() -> fire(state, action, executor), delay.toNanos(), TimeUnit.NANOSECONDS);
    if (action instanceof TaskRunOnClose) {
      shutdownTasks.keySet().removeIf(Future::isDone);
      shutdownTasks.put(timer, action);
    }
    return new Timer(timer, state);
  }

  private ScheduledExecutorService threadFor(FiniteDuration delay, Runnable action) {
    NodeLoop loop = NodeLoop.current();
    return loop == null
            || loop.isShuttingDown()
            || timers.isShutdown()
            || delay.toNanos() < MIN_LOOP_NANOS
            || action instanceof TaskRunOnClose
        ? timers
        : loop;
  }

  private void fire(AtomicReference<State> state, Runnable action, ExecutionContext executor) {
    try {
      if (!timers.isShutdown() && state.compareAndSet(State.PENDING, State.FIRED)) {
        executor.execute(action);
      }
    } catch (RuntimeException | Error e) {
      executor.reportFailure(e);
    }
  }

  /**
   * Schedules a repeated task. As with Akka's own timers, the interval is measured from the end of
   * one execution to the start of the next.
   */
  @Override
  @SuppressWarnings("deprecation") // the superclass requires this method
  public Cancellable schedule(
      FiniteDuration first, FiniteDuration interval, Runnable action, ExecutionContext executor) {
    return scheduleWithFixedDelay(first, interval, action, executor);
  }

  @Override
  public double maxFrequency() {
    return PER_SECOND_MAX;
  }

  /** Discards all timers except Akka's shutdown tasks, which stop Akka's threads. */
  @Override
  public void close() {
    stop().forEach(Runnable::run);
  }

  /** Stops the thread, and returns the shutdown tasks that have not run. */
  private synchronized List<Runnable> stop() {
    List<Runnable> pending = new ArrayList<>();
    for (Runnable timer : timers.shutdownNow()) {
      if (timer instanceof Future<?> future && shutdownTasks.containsKey(future)) {
        pending.add(shutdownTasks.get(future));
      }
    }
    return pending;
  }

  private enum State {
    PENDING,
    FIRED,
    CANCELLED
  }

  /** A timer needs its own state, because a future can be cancelled while its task is running. */
  private record Timer(Future<?> task, AtomicReference<State> state) implements Cancellable {
    @Override
    public boolean cancel() {
      boolean wasPending = state.compareAndSet(State.PENDING, State.CANCELLED);
      task.cancel(false);
      return wasPending;
    }

    @Override
    public boolean isCancelled() {
      return state.get() == State.CANCELLED;
    }
  }
}
