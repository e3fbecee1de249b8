package synod.benchmarks.feature;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import synod.cli.io.CommandFailedException;
import synod.platform.concurrent.Causes;

/**
 * Runs blocking calls concurrently, and reports any failure as a {@link CommandFailedException}.
 */
final class Calls {
  private Calls() {}

  interface Call<T> {
    T run(int index) throws Exception;
  }

  /**
   * Runs a call for each index below {@code count}, and returns the results in that order. The
   * first failure interrupts the other calls.
   */
  static <T> List<T> each(int count, int inFlight, Call<T> call) {
    List<T> results = new ArrayList<>(Collections.nCopies(count, null));
    AtomicInteger next = new AtomicInteger();
    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    try {
      CompletionService<Boolean> callers = new ExecutorCompletionService<>(threads);
      for (int caller = 0; caller < inFlight; caller++) {
        var _ =
            callers.submit(
                () -> {
                  for (int i = next.getAndIncrement(); i < count; i = next.getAndIncrement()) {
                    results.set(i, call.run(i));
                  }
                  return true;
                });
      }
      for (int caller = 0; caller < inFlight; caller++) {
        unchecked(() -> callers.take().get());
      }
      return results;
    } finally {
      threads.shutdownNow();
    }
  }

  static <T> T unchecked(Callable<T> call) {
    try {
      return call.call();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailedException("interrupted", e);
    } catch (Exception e) {
      throw new CommandFailedException(Causes.message(Causes.unwrap(e)), e);
    }
  }
}
