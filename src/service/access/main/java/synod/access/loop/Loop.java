package synod.access.loop;

import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Runs tasks one at a time, so that state that is confined to it needs no lock. The tasks must not
 * block. The network's clients share an {@link EventLoop}, and a caller in this JVM has a {@link
 * ThreadlessLoop}.
 */
public interface Loop extends Executor {
  /** A task that is scheduled to run later. */
  interface Timer {
    /** Prevents the task from running, unless it has run already. */
    void cancel();
  }

  /**
   * Whether the caller may use state that is confined to this loop. The entry points of confined
   * code assert this.
   */
  boolean inEventLoop();

  /** The clock for deadlines, in nanoseconds. Must be called on the loop. */
  long now();

  /** Whether more than the given time has passed since {@link #now} returned {@code since}. */
  default boolean hasPassed(Duration time, long since) {
    return now() - since > time.toNanos();
  }

  /** Runs a task on the loop: immediately if the caller is on the loop, and otherwise in turn. */
  @Override
  void execute(Runnable task);

  /** Runs a task after the tasks that are already queued. */
  void next(Runnable task);

  /** Runs a task on the loop after the given delay. */
  Timer after(Duration delay, Runnable task);
}
