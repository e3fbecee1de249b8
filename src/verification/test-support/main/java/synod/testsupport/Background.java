package synod.testsupport;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Runs work that may block on a thread of its own. The default executor of {@link
 * CompletableFuture} does not suit such work: with JDK 25 on two cores it has a single thread,
 * which the JDK's HTTP client also needs to deliver its responses.
 */
public final class Background {
  private static final Executor OWN_THREAD = task -> new Thread(task).start();

  private Background() {}

  public static CompletableFuture<Void> run(Runnable work) {
    return CompletableFuture.runAsync(work, OWN_THREAD);
  }

  public static <T> CompletableFuture<T> supply(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, OWN_THREAD);
  }
}
