package synod.testsupport;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for a condition, and fails the test if it does not hold in time. */
public final class Await {
  private Await() {}

  /** Waits until a condition holds, for at most ten seconds. */
  public static void until(BooleanSupplier condition) {
    until(Duration.ofSeconds(10), condition);
  }

  public static void until(Duration timeout, BooleanSupplier condition) {
    long deadline = System.nanoTime() + timeout.toNanos();
    long pauseNanos = 100_000;
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0) {
        throw new AssertionError("waited for " + timeout.toSeconds() + " seconds");
      }
      LockSupport.parkNanos(pauseNanos);
      // Many conditions send a request, so a long wait with short pauses would occupy a core.
      pauseNanos = Math.min(2 * pauseNanos, 10_000_000);
    }
  }
}
