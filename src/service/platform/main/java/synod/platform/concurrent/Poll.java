package synod.platform.concurrent;

import java.time.Duration;
import java.util.function.Predicate;

/**
 * Blocks the calling thread until a condition holds or a timeout has passed. The condition is
 * tested at least once, and may end the wait by throwing. An interrupt does not end the wait: it
 * only ends the pauses early, and the thread's interrupt status stays set.
 */
public final class Poll {
  /** The pause between two attempts, unless the caller chooses another. */
  public static final Duration INTERVAL = Duration.ofMillis(100);

  private Poll() {}

  /** One look at whatever the caller waits for. */
  public interface Attempt<T, E extends Exception> {
    T run() throws E;
  }

  /**
   * Repeats an attempt until its result is accepted or the timeout has passed, and returns the last
   * result in either case.
   */
  public static <T, E extends Exception> T repeat(
      Duration timeout, Duration interval, Attempt<T, E> attempt, Predicate<T> isAccepted)
      throws E {
    long deadline = System.nanoTime() + timeout.toNanos();
    T result = attempt.run();
    while (!isAccepted.test(result) && System.nanoTime() - deadline <= 0) {
      pause(interval.toMillis());
      result = attempt.run();
    }
    return result;
  }

  /** Tests the condition until it holds, and returns false if the timeout passes first. */
  public static <E extends Exception> boolean until(
      Duration timeout, Duration interval, Attempt<Boolean, E> condition) throws E {
    return repeat(timeout, interval, condition, holds -> holds);
  }

  /** Like {@link #until(Duration, Duration, Attempt)}, with the default {@link #INTERVAL}. */
  public static <E extends Exception> boolean until(Duration timeout, Attempt<Boolean, E> condition)
      throws E {
    return until(timeout, INTERVAL, condition);
  }

  /** Sleeps. An interrupt ends the sleep early, and the interrupt status stays set. */
  public static void pause(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
