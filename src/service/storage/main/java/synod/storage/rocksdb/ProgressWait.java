package synod.storage.rocksdb;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import synod.storage.file.TransientStorageFailure;

/**
 * The pause of a loop that waits for RocksDB's background work. It fails the loop if that work does
 * not happen, so that the node reports the problem instead of waiting forever. Not thread-safe.
 */
final class ProgressWait {
  static final long POLL_NANOS = 20_000_000;

  /** RocksDB begins due work at once, unless another database in the process has its threads. */
  static final Duration STALL = Duration.ofSeconds(30);

  private final String work;
  private final LongSupplier clock;
  private long lastMeasure;
  private long progressAt;

  /**
   * @param work the words that complete "cannot"
   * @param clock returns nanoseconds
   */
  ProgressWait(String work, LongSupplier clock) {
    this.work = work;
    this.clock = clock;
    progressAt = clock.getAsLong();
  }

  /**
   * Blocks briefly.
   *
   * @param isWorking whether a compaction is running
   * @param measure a number that changes with the work, which reveals compactions between two calls
   * @throws TransientStorageFailure if there has been no sign of work for {@link #STALL}
   */
  void pause(boolean isWorking, long measure) {
    long now = clock.getAsLong();
    if (isWorking || measure != lastMeasure) {
      lastMeasure = measure;
      progressAt = now;
    } else if (now - progressAt >= STALL.toNanos()) {
      throw new TransientStorageFailure(
          "cannot " + work + ": RocksDB has made no progress for " + STALL.toSeconds() + " s",
          null);
    }
    LockSupport.parkNanos(POLL_NANOS);
  }
}
