package synod.benchmarks.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import synod.cli.io.CommandFailedException;
import synod.platform.concurrent.Causes;

/**
 * Slows down the syncs of this process and its children, which {@code scripts/bench} has started
 * through {@code slow-sync.c}.
 */
public final class SyncDelay {
  private static final String FILE = System.getenv("SLOW_SYNC");

  private SyncDelay() {}

  public static boolean isAvailable() {
    return FILE != null;
  }

  /** Sets how much longer each sync takes. Only zero is possible unless this is available. */
  public static void set(Duration delay) {
    if (delay.isZero() && !isAvailable()) {
      return;
    }
    try {
      Files.writeString(Path.of(FILE), Long.toString(delay.toNanos() / 1000));
    } catch (IOException e) {
      throw new CommandFailedException("cannot delay the syncs: " + Causes.message(e), e);
    }
  }
}
