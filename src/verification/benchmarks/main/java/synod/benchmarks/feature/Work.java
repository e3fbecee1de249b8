package synod.benchmarks.feature;

import java.util.concurrent.Callable;
import java.util.function.Predicate;
import synod.cli.io.CommandFailedException;

/**
 * The calls that are timed, and the check of their result, which is not timed.
 *
 * @param cleanup runs after the check
 */
record Work<T>(Callable<T> calls, Predicate<T> isRight, Runnable cleanup) {
  private static final int SHOWN_MAX = 200;

  static <T> Work<T> of(Callable<T> calls, Predicate<T> isRight) {
    return new Work<>(calls, isRight, () -> {});
  }

  static <T> Work<T> returning(T expected, Callable<T> calls) {
    return of(calls, expected::equals);
  }

  Work<T> thenRun(Runnable after) {
    return new Work<>(calls, isRight, after);
  }

  /**
   * Returns the duration of the calls in nanoseconds.
   *
   * @throws CommandFailedException if a call fails or the result is wrong
   */
  long time() {
    try {
      long start = System.nanoTime();
      T result = Calls.unchecked(calls);
      long nanos = System.nanoTime() - start;
      if (!isRight.test(result)) {
        String shown = String.valueOf(result);
        throw new CommandFailedException(
            "wrong result: " + shown.substring(0, Math.min(shown.length(), SHOWN_MAX)));
      }
      return nanos;
    } finally {
      cleanup.run();
    }
  }
}
