package synod.access.loop;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Repeats a task on the event loop for as long as it has work. A run that throws is logged, and
 * does not prevent the next run. Confined to the event loop.
 */
public final class Ticker {
  private final Loop loop;
  private final Duration interval;
  private final BooleanSupplier hasWork;
  private final Runnable task;
  private boolean isScheduled;

  /**
   * @param hasWork asked after each run whether another run is needed; must not throw
   */
  public Ticker(Loop loop, Duration interval, BooleanSupplier hasWork, Runnable task) {
    this.loop = loop;
    this.interval = interval;
    this.hasWork = hasWork;
    this.task = task;
  }

  /** Runs the task after one interval, unless a run is scheduled already. */
  public void start() {
    if (!isScheduled) {
      isScheduled = true;
      loop.after(interval, this::run);
    }
  }

  private void run() {
    isScheduled = false;
    try {
      task.run();
    } finally {
      if (hasWork.getAsBoolean()) {
        start();
      }
    }
  }
}
