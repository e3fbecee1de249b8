package synod.storage.file;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;

/**
 * Monitors the disk space of a data directory, so that writes can be refused before the disk is
 * full. Space becomes low below a threshold and stays low until it is 10% above it. Likewise, a
 * directory stays over its quota until it is 10% below it. Not thread-safe.
 */
public final class DiskSpace {
  /** Bytes that this process may still write. */
  interface Usable {
    long bytes() throws IOException;
  }

  private final Path directory;
  private final Usable usable;
  private final long lowBytes;
  private final long quotaBytes;
  private boolean low;
  private boolean overQuota;

  /**
   * @param lowBytes the usable space below which space is low; 0 to disable
   * @param quotaBytes limit on the directory's size; 0 for none
   * @throws StorageRefusedException if the file system does not report its free space
   */
  public static DiskSpace of(Path directory, long lowBytes, long quotaBytes) {
    try {
      FileStore store = Files.getFileStore(directory);
      return new DiskSpace(directory, store::getUsableSpace, lowBytes, quotaBytes);
    } catch (IOException e) {
      throw new StorageRefusedException(
          "data directory " + directory + ": its file system can't be asked for free space", e);
    }
  }

  DiskSpace(Path directory, Usable usable, long lowBytes, long quotaBytes) {
    this.directory = directory;
    this.usable = usable;
    this.lowBytes = lowBytes;
    this.quotaBytes = quotaBytes;
  }

  /**
   * Measures free space and the directory's size.
   *
   * @throws StorageFailure if they can't be measured
   */
  public DiskUse measure() {
    long free;
    try {
      free = usable.bytes();
    } catch (IOException e) {
      throw new StorageFailure("can't find out how much space is free", e);
    }
    low = free < (low ? lowBytes + lowBytes / 10 : lowBytes);
    SortedMap<String, Long> used = DirectorySize.byPart(directory);
    long usedInAll = used.values().stream().mapToLong(Long::longValue).sum();
    overQuota =
        quotaBytes > 0 && usedInAll > (overQuota ? quotaBytes - quotaBytes / 10 : quotaBytes);
    return new DiskUse(low, overQuota, free, used);
  }
}
