package synod.storage.rocksdb;

import static synod.storage.rocksdb.DatabaseOptions.MERGE_BYTES;

import java.util.Locale;
import synod.storage.file.DiskSpace;
import synod.storage.file.TransientStorageFailure;

/**
 * Keeps merges, including RocksDB's own compactions, from filling the disk. A merge writes its
 * output before it deletes its input, and snapshots keep the input even longer.
 *
 * <p>While the disk is close to refusing puts, merges therefore run one at a time, and the
 * snapshots release the input of each merge before the next begins. Invariant: no merge begins
 * unless the disk has room for it above the {@link SpaceReserve}. The space that merges need thus
 * does not grow with the store.
 *
 * <p>Used only by the thread of the {@link SpaceReclaimer}.
 */
final class MergeThrottle {
  /** The most that one compaction writes: level 0, and the tables that it overlaps. */
  private static final long STEP_BYTES = 2 * MERGE_BYTES;

  private static final int UNLIMITED = -1;

  private final DatabaseHandle handle;
  private final Flushes flushes;
  private final SpaceReserve reserve;

  MergeThrottle(DatabaseHandle handle, Flushes flushes) {
    this.handle = handle;
    this.flushes = flushes;
    this.reserve = handle.options.reserve;
  }

  /** Whether this many bytes can be written without bringing the disk close to refusing puts. */
  boolean isAmpleFor(long bytes) {
    return !DiskSpace.isNearlyFull(freeBytes() - bytes, reserve.lowBytes(), true);
  }

  /**
   * Sets how many compactions RocksDB may begin. Must be called repeatedly while it has work.
   *
   * @return whether a compaction is running or due
   * @throws TransientStorageFailure if one is due, but the disk has no room for it
   */
  boolean admitCompactions() {
    long step = Math.min(STEP_BYTES, handle.property("live-sst-files-size") + blobBytes());
    if (isAmpleFor(DatabaseOptions.COMPACTIONS * step)) {
      limit(UNLIMITED);
    } else {
      limit(0);
      if (!isCompacting()) {
        releaseFiles();
        if (isDue()) {
          requireRoom(step);
        }
        limit(hasRoom(step) ? 1 : 0);
      }
    }
    handle.areCompactionsSuspended = false;
    return isCompacting() || isDue();
  }

  /**
   * Prepares a merge that the caller runs itself, and that writes up to this many bytes.
   *
   * @return false if the caller must wait for a compaction to end
   * @throws TransientStorageFailure if the disk has no room for it
   */
  boolean admitMerge(long bytes) {
    admitCompactions();
    if (isAmpleFor(bytes)) {
      return true;
    }
    limit(0);
    if (isCompacting()) {
      return false;
    }
    releaseFiles();
    requireRoom(bytes);
    return true;
  }

  private void releaseFiles() {
    reserve.releaseFiles().accept(new PinnedFiles(handle, flushes.durable()));
  }

  private boolean hasRoom(long bytes) {
    return freeBytes() - bytes - StateStorage.WRITE_BYTES >= reserve.lowBytes();
  }

  private void requireRoom(long bytes) {
    if (!hasRoom(bytes)) {
      throw new TransientStorageFailure(
          String.format(
              Locale.ROOT,
              "cannot merge the tables of %s: the disk must have %d MiB free, but has %d MiB",
              handle.directory,
              (reserve.lowBytes() >> 20) + ((bytes + StateStorage.WRITE_BYTES) >> 20) + 1,
              freeBytes() >> 20),
          null);
    }
  }

  private void limit(int compactions) {
    handle.run("configure", () -> handle.options.compactions.setMaxOutstandingTask(compactions));
  }

  /** Whether one of RocksDB's own compactions is running. */
  boolean isCompacting() {
    return handle.call("read", handle.options.compactions::outstandingTask) > 0;
  }

  private boolean isDue() {
    return handle.property("compaction-pending") > 0;
  }

  private long blobBytes() {
    return handle.property(handle.values(), "live-blob-file-size");
  }

  private long freeBytes() {
    return handle.directory.toFile().getUsableSpace();
  }
}
