package synod.node.state;

import java.util.Collections;
import java.util.SortedSet;
import synod.storage.file.DiskUse;

/**
 * The disk space on which admission depends. The guardian writes the disk use, and the housekeeping
 * actor writes the nodes that exceed their quota. Any thread may read.
 */
public final class SpaceFacts {
  private volatile DiskUse diskUse = DiskUse.UNKNOWN;
  private volatile SortedSet<String> overQuota = Collections.emptySortedSet();

  /**
   * The disk use of the data directory, at most a second old; {@link DiskUse#UNKNOWN} on a node
   * that has just started.
   */
  public DiskUse diskUse() {
    return diskUse;
  }

  public void diskUse(DiskUse measured) {
    diskUse = measured;
  }

  /** The nodes that exceed their disk quota. Puts are refused while there are any. */
  public SortedSet<String> overQuota() {
    return overQuota;
  }

  public void overQuota(SortedSet<String> nodes) {
    overQuota = Collections.unmodifiableSortedSet(nodes);
  }
}
