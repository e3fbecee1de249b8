package synod.node.runtime;

import akka.actor.AbstractScheduler;
import akka.actor.Cancellable;
import akka.actor.Scheduler.TaskRunOnClose;
import akka.event.LoggingAdapter;
import com.typesafe.config.Config;
import java.io.Closeable;
import java.util.concurrent.DelayQueue;
import java.util.concurrent.Delayed;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/**
 * An Akka scheduler whose thread sleeps until the next timer is due. Akka's default scheduler
 * instead wakes up every 10 ms and fires timers up to 20 ms late.
 *
 * <p>Akka instantiates this class by the name given in the configuration.
 */
public final class PreciseScheduler extends AbstractScheduler implements Closeable {
  private static final double PER_SECOND_MAX = 1_000;

  private final DelayQueue<Timer> timers = new DelayQueue<>();
  private volatile boolean closed;

  /** The constructor that Akka calls by reflection. */
  public PreciseScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {
    threads.newThread(this::run).start();
  }

  private void run() {
    while (!closed) {
      try {
        timers.take().fire();
      } catch (InterruptedException e) {
        // A timer's action left the interrupt flag set. Keep running, or the node would stall.
      }
    }
  }

  /**
   * @throws IllegalStateException if the scheduler is closed
   */
  @Override
  public Cancellable scheduleOnce(
      FiniteDuration delay, Runnable action, ExecutionContext executor) {
    Timer timer = new Timer(System.nanoTime() + delay.toNanos(), action, executor);
    timers.add(timer);
    if (closed && timer.cancel()) {
      throw new IllegalStateException("the actor system's timers have ended");
    }
    return timer;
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
    closed = true;
    for (Timer timer : timers.toArray(new Timer[0])) {
      if (timer.action.getAndSet(null) instanceof TaskRunOnClose last) {
        last.run();
      }
    }
    // Wake the thread so that it exits.
    timers.add(new Timer(System.nanoTime(), null, null));
  }

  private static final class Timer implements Delayed, Cancellable {
    private final long dueNanos;
    private final @Nullable ExecutionContext executor;

    /** The timer's action; null once it has run or been cancelled. */
    private final AtomicReference<Runnable> action;

    private volatile boolean cancelled;

    private Timer(long dueNanos, @Nullable Runnable action, @Nullable ExecutionContext executor) {
      this.dueNanos = dueNanos;
      this.action = new AtomicReference<>(action);
      this.executor = executor;
    }

    private void fire() {
      Runnable due = action.getAndSet(null);
      if (due != null && executor != null) {
        try {
          executor.execute(due);
        } catch (RuntimeException | Error e) {
          executor.reportFailure(e);
        }
      }
    }

    /** Clears the action; the timer stays in the queue until it is due. */
    @Override
    public boolean cancel() {
      if (action.getAndSet(null) == null) {
        return false;
      }
      cancelled = true;
      return true;
    }

    @Override
    public boolean isCancelled() {
      return cancelled;
    }

    @Override
    public long getDelay(TimeUnit unit) {
      return unit.convert(dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    @Override
    public int compareTo(Delayed other) {
      return Long.signum(dueNanos - ((Timer) other).dueNanos);
    }
  }
}
