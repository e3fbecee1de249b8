package synod.actorkit.internal;

import akka.actor.Cancellable;
import akka.actor.Scheduler;
import com.typesafe.config.Config;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/** Akka's scheduler on a virtual clock, which the test kit and the simulator supply. */
public abstract class VirtualScheduler implements Scheduler {
  /** Runs a task when the clock has advanced by this many nanoseconds. */
  protected abstract void after(long nanos, Runnable task);

  /** Returns the queue for the work of a dispatcher that uses the {@link VirtualExecutor}. */
  protected abstract Executor executorFor(Config dispatcher);

  @Override
  public Cancellable scheduleOnce(
      FiniteDuration delay, Runnable action, ExecutionContext executor) {
    Timer timer = new Timer(() -> executor.execute(action));
    after(delay.toNanos(), timer);
    return timer;
  }

  @Override
  @SuppressWarnings("deprecation") // required by the Scala trait
  public Cancellable schedule(
      FiniteDuration first, FiniteDuration interval, Runnable action, ExecutionContext executor) {
    return scheduleWithFixedDelay(first, interval, action, executor);
  }

  @Override
  public double maxFrequency() {
    return 1_000;
  }

  private static final class Timer implements Cancellable, Runnable {
    private final Runnable action;
    private final AtomicBoolean isPending = new AtomicBoolean(true);
    private volatile boolean isCancelled;

    Timer(Runnable action) {
      this.action = action;
    }

    @Override
    public void run() {
      if (isPending.getAndSet(false)) {
        action.run();
      }
    }

    @Override
    public boolean cancel() {
      boolean wasPending = isPending.getAndSet(false);
      if (wasPending) {
        isCancelled = true;
      }
      return wasPending;
    }

    @Override
    public boolean isCancelled() {
      return isCancelled;
    }
  }
}
