package synod.bench.cluster;

import java.io.IOException;
import java.time.Duration;
import synod.cli.io.CancellableWaits;
import synod.cli.io.CommandFailedException;
import synod.concurrent.Causes;

/** Polls a server until it is in the expected state. */
public final class Retry {
  private static final Duration INTERVAL = Duration.ofMillis(20);

  private Retry() {}

  /** A request to a server. */
  public interface Attempt<T> {
    T run() throws IOException;
  }

  /** Like {@link #until}, but waits until a condition holds. */
  public static void await(Duration timeout, String otherwise, Attempt<Boolean> condition) {
    until(timeout, otherwise, () -> condition.run() ? Boolean.TRUE : null);
  }

  /**
   * Repeats an attempt until it returns a non-null result without failing, and returns that result.
   *
   * @throws CommandFailedException with the message {@code otherwise} if the timeout elapses
   */
  public static <T> T until(Duration timeout, String otherwise, Attempt<T> attempt) {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (true) {
      String failure = "";
      try {
        T result = attempt.run();
        if (result != null) {
          return result;
        }
      } catch (IOException e) {
        failure = ": " + Causes.message(e);
      }
      if (System.nanoTime() - deadline > 0) {
        throw new CommandFailedException(
            otherwise + failure + " (after " + timeout.toSeconds() + " s)");
      }
      CancellableWaits.pause(INTERVAL);
    }
  }
}
