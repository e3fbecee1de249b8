package synod.storage.file;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import synod.logging.Log;
import synod.platform.concurrent.Timers;

/**
 * Closes what a failed start has opened, without hiding why the start failed. The caller throws the
 * cause afterwards, so that the next start finds the data directory unlocked. If closing is slow or
 * never ends, the cause is logged meanwhile.
 */
public final class StartupCleanup {
  /** Closing normally takes less time, so the cause is normally reported only once. */
  private static final Duration SLOW = Duration.ofSeconds(3);

  private StartupCleanup() {}

  /**
   * Closes all resources in the given order. Blocks, and throws nothing.
   *
   * @param cause receives the errors of closing as suppressed exceptions
   * @param opened may contain null for a resource that has not been opened
   */
  public static void close(Throwable cause, @Nullable AutoCloseable... opened) {
    CompletableFuture<Void> closed = new CompletableFuture<>();
    // Log on the timer's own thread, because the application may have exhausted the common pool.
    Timers.delayed(SLOW, Runnable::run)
        .execute(
            () -> {
              if (!closed.isDone()) {
                Log.of(StartupCleanup.class)
                    .error("the start failed, and closing what it opened is slow", cause);
              }
            });
    for (AutoCloseable resource : opened) {
      try {
        if (resource != null) {
          resource.close();
        }
      } catch (Exception | Error e) {
        if (e != cause) {
          cause.addSuppressed(e);
        }
      }
    }
    closed.complete(null);
  }
}
