package synod.node.maintenance;

import java.time.Duration;
import synod.storage.file.DiskUse;
import synod.storage.rocksdb.StateStorage;

/**
 * Decides when a node reclaims the disk space of data that compaction has removed. The state's
 * files are merged first. New snapshots are then taken to replace the old snapshots, which still
 * reference the previous files and keep the log from being trimmed.
 */
final class ReclaimSchedule {
  /** The pause between steps, so that the disk has time for other work. */
  static final Duration INTERVAL = Duration.ofSeconds(3);

  /** Minimum amount of space worth reclaiming, unless the disk is nearly full. */
  static final long MIN_BYTES = 16 << 20;

  /** The number of new snapshots needed to replace all earlier snapshots. */
  private static final int SNAPSHOTS = 2;

  enum Step {
    NONE,
    MERGE,
    SNAPSHOT
  }

  /** The largest size of the data since the last merge. */
  private long peakBytes;

  /** Until the first merge, the files may hold data that was deleted before the node started. */
  private boolean hasMerged;

  private int snapshotsLeft;
  private long nextAt = Long.MIN_VALUE / 2;

  /**
   * Returns the next step; must be called periodically. A merge is due when the data has shrunk to
   * less than half of its peak size, so a merge never rewrites more than it frees.
   *
   * @param dataBytes the size of the keys, values, history and stored results
   * @param sweeping whether compacted changes remain to be deleted
   * @param snapshotBytes the disk space that only snapshots use
   * @param now the current time in nanoseconds
   */
  Step next(long dataBytes, boolean sweeping, long snapshotBytes, DiskUse disk, long now) {
    peakBytes = Math.max(peakBytes, dataBytes);
    // Each step flushes the state, and a failed flush would interrupt reads.
    if (now < nextAt || disk.freeBytes() < StateStorage.WRITE_BYTES) {
      return Step.NONE;
    }
    boolean nearlyFull = disk.nearlyFull();
    Step step = Step.NONE;
    long freed = peakBytes - dataBytes;
    boolean isDue = nearlyFull ? freed > 0 || !hasMerged : freed > Math.max(MIN_BYTES, dataBytes);
    if (isDue && !sweeping) {
      hasMerged = true;
      peakBytes = dataBytes;
      snapshotsLeft = SNAPSHOTS;
      step = Step.MERGE;
    } else if (snapshotsLeft > 0 || snapshotBytes > MIN_BYTES + (nearlyFull ? 0 : dataBytes / 2)) {
      snapshotsLeft = Math.max(0, snapshotsLeft - 1);
      step = Step.SNAPSHOT;
    }
    nextAt = step == Step.NONE ? now : now + INTERVAL.toNanos();
    return step;
  }
}
