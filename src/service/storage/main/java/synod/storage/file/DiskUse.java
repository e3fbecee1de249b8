package synod.storage.file;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The disk space of a data directory at one moment.
 *
 * @param low whether free space is so low that writes must be refused
 * @param nearlyFull whether free space is so low that it should be kept for deletes
 * @param freeBytes the space that this process may still use
 * @param usedBytes the size of the directory's files by subdirectory
 */
public record DiskUse(
    boolean low, boolean nearlyFull, long freeBytes, SortedMap<String, Long> usedBytes) {
  /** The value used before the first measurement. */
  public static final DiskUse UNKNOWN = new DiskUse(false, false, 0, Collections.emptySortedMap());

  public DiskUse {
    usedBytes = Collections.unmodifiableSortedMap(new TreeMap<>(usedBytes));
  }
}
