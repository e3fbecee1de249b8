package synod.cli.io;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Utilities that wait for a condition by polling. An interrupt ends the current sleep early and
 * leaves the thread's interrupt status set.
 */
public final class Poll {
  public static final int INTERVAL_MILLIS = 100;

  private Poll() {}

  /** Tests the condition until it holds, and returns false if the timeout passes first. */
  public static boolean until(Duration timeout, BooleanSupplier condition) {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0) {
        return false;
      }
      pause(INTERVAL_MILLIS);
    }
    return true;
  }

  /**
   * Tests the condition until it holds.
   *
   * @param what the expected outcome, for the error message
   * @throws CommandFailedException if the timeout passes first
   */
  public static void require(Duration timeout, Supplier<String> what, BooleanSupplier condition) {
    if (!until(timeout, condition)) {
      throw new CommandFailedException("not within " + timeout.toSeconds() + " s: " + what.get());
    }
  }

  public static void pause(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
