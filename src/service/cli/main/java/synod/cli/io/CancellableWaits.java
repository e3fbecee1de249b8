package synod.cli.io;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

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

  public static void pause(Duration duration) {
    try {
      Thread.sleep(duration.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancelledException(e);
    }
  }
}
