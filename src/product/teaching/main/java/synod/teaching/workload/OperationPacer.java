package synod.teaching.workload;

import java.util.concurrent.locks.LockSupport;

/**
 * Spreads operations evenly over time, one per interval. After a slow operation, the schedule
 * catches up by at most one interval. Not thread-safe.
 */
public final class OperationPacer {
  private final long intervalNanos;
  private long next = System.nanoTime();

  public OperationPacer(long intervalNanos) {
    this.intervalNanos = intervalNanos;
  }

  /** Waits until the next operation is due. */
  public void await() {
    next = Math.max(next + intervalNanos, System.nanoTime() - intervalNanos);
    long left = next - System.nanoTime();
    while (left > 0) {
      LockSupport.parkNanos(left);
      left = Thread.currentThread().isInterrupted() ? 0 : next - System.nanoTime();
    }
  }
}
