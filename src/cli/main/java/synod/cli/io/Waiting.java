package synod.cli.io;

import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/**
 * Blocking calls that the user can cancel. If the thread is interrupted, they throw a {@link
 * CancelledException} and keep its interrupt status.
 */
public final class Waiting {
  private Waiting() {}

  /** Waits for a result. An unchecked failure is rethrown as it is. */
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

  public static void pause(Duration duration) {
    try {
      Thread.sleep(duration.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancelledException(e);
    }
  }
}
