package synod.benchmarks.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import synod.cli.io.CancellableWaits;
import synod.cli.io.CommandFailedException;
import synod.platform.concurrent.Causes;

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
    AtomicReference<String> failure = new AtomicReference<>("");
    T result =
        CancellableWaits.repeat(
            timeout,
            INTERVAL,
            () -> {
              try {
                failure.set("");
                return attempt.run();
              } catch (IOException e) {
                failure.set(": " + Causes.message(e));
                return null;
              }
            },
            Objects::nonNull);
    if (result == null) {
      throw new CommandFailedException(
          otherwise + failure.get() + " (after " + timeout.toSeconds() + " s)");
    }
    return result;
  }
}
