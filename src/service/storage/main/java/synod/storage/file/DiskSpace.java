package synod.storage.file;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Monitors the disk space of a data directory, so that writes can be refused before the disk is
 * full. Space is considered low when free space falls below a threshold. The disk is considered
 * nearly full when free space falls below {@link #NEARLY_FULL_FACTOR} times that threshold. Each
 * condition lasts until free space is 10% above its own threshold. Not thread-safe.
 */
public final class DiskSpace {
  /** Puts stop long before other writes do, which leaves room for deletes and for merges. */
  public static final int NEARLY_FULL_FACTOR = 4;

  /** Supplies the number of bytes that this process may still write. */
  interface Usable {
    long bytes() throws IOException;
  }

  private final Path directory;
  private final Usable usable;
  private final long lowBytes;
  private boolean low;
  private boolean nearlyFull;
  private SortedMap<String, Long> usedBytes = new TreeMap<>();

  /** The number of further measurements that reuse {@link #usedBytes}. */
  private long reusesLeft;

  /**
   * @param lowBytes the usable space below which space is low; 0 to disable
   * @throws StorageRefusedException if the file system does not report its free space
   */
  public static DiskSpace of(Path directory, long lowBytes) {
    try {
      usableBytes(directory);
      return new DiskSpace(directory, () -> usableBytes(directory), lowBytes);
    } catch (IOException e) {
      throw new StorageRefusedException(
          "data directory " + directory + ": its file system cannot be asked for free space", e);
    }
  }

  DiskSpace(Path directory, Usable usable, long lowBytes) {
    this.directory = directory;
    this.usable = usable;
    this.lowBytes = lowBytes;
  }

  /**
   * Measures free space and the directory's size. Listing thousands of files is expensive, so the
   * size is reused for one further call per GiB.
   *
   * @throws StorageFailure if they cannot be measured
   */
  public DiskUse measure() {
    long free;
    try {
      free = usable.bytes();
    } catch (IOException e) {
      throw new StorageFailure("cannot find out how much space is free", e);
    }
    low = isLow(free, lowBytes, low);
    nearlyFull = isNearlyFull(free, lowBytes, nearlyFull);
    if (reusesLeft > 0) {
      reusesLeft--;
    } else {
      usedBytes = DirectorySize.byPart(directory);
      reusesLeft = usedBytes.values().stream().mapToLong(Long::longValue).sum() >> 30;
    }
    return new DiskUse(low, nearlyFull, free, usedBytes);
  }

  /**
   * Returns the number of bytes that this process may still write to a directory. It avoids {@link
   * Files#getFileStore}, which fails in a chroot whose root is not a mount point.
   */
  public static long usableBytes(Path directory) throws IOException {
    File file = directory.toFile();
    long usable = file.getUsableSpace();
    // File reports an error as a size of zero. Only the file store can name the cause.
    return usable > 0 || file.getTotalSpace() > 0
        ? usable
        : Files.getFileStore(directory).getUsableSpace();
  }

  /** Whether a failure to use a directory was caused by a lack of disk space. */
  public static boolean isCauseOf(Throwable failure, Path directory) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      // The JDK's message may be localized, so also ask the file system.
      if (String.valueOf(cause.getMessage()).contains("No space left on device")
          || (cause.getClass() == IOException.class
              && directory.toFile().getTotalSpace() > 0
              && directory.toFile().getUsableSpace() == 0)) {
        return true;
      }
    }
    return false;
  }

  /** Whether a disk with this many free bytes is nearly full, given whether it was before. */
  public static boolean isNearlyFull(long free, long lowBytes, boolean wasNearlyFull) {
    return isLow(Math.floorDiv(free, NEARLY_FULL_FACTOR), lowBytes, wasNearlyFull);
  }

  private static boolean isLow(long free, long lowBytes, boolean wasLow) {
    return free - (wasLow ? lowBytes / 10 : 0) < lowBytes;
  }
}
