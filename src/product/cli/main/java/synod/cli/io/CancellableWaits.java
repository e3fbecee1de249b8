package synod.cli.io;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import synod.platform.concurrent.Poll;

/**
 * Blocking calls that the user can cancel. If the thread is interrupted, these methods throw a
 * {@link CancelledException} and preserve the interrupt status.
 */
public final class CancellableWaits {
  private CancellableWaits() {}

  /** Waits for a result. Unchecked exceptions are rethrown unwrapped. */
  public static <T> T result(CompletionStage<T> pending) {
    try {
      return pending.toCompletableFuture().get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancelledException(e);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new CompletionException(e);
    }
  }

  /**
   * Returns a remark to append to a message about slowness. It is empty unless far more threads are
   * ready to run than this machine has cores.
   */
  public static String overloadRemark() {
    double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
    int cores = Runtime.getRuntime().availableProcessors();
    return load < 4 * cores
        ? ""
        : "; this machine is overloaded (load average " + (int) load + " on " + cores + " cores)";
  }

  /** Like {@link Poll#repeat}, but can be cancelled. */
  public static <T, E extends Exception> T repeat(
      Duration timeout, Duration interval, Poll.Attempt<T, E> attempt, Predicate<T> isAccepted)
      throws E {
    return Poll.repeat(
        timeout,
        interval,
        attempt,
        result -> {
          boolean isDone = isAccepted.test(result);
          if (!isDone && Thread.currentThread().isInterrupted()) {
            throw new CancelledException(new InterruptedException());
          }
          return isDone;
        });
  }

  /** Tests the condition until it holds, and returns false if the timeout passes first. */
  public static boolean until(Duration timeout, Duration interval, BooleanSupplier condition) {
    return repeat(timeout, interval, condition::getAsBoolean, holds -> holds);
  }

  /**
   * Tests the condition until it holds.
   *
   * @param what the expected outcome, for the error message
   * @throws CommandFailedException if the timeout passes first
   */
  public static void require(Duration timeout, Supplier<String> what, BooleanSupplier condition) {
    if (!until(timeout, Poll.INTERVAL, condition)) {
      throw new CommandFailedException("not within " + timeout.toSeconds() + " s: " + what.get());
    }
  }

  public static void pause(Duration duration) {
    try {
      Thread.sleep(duration.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancelledException(e);
    }
  }
}
