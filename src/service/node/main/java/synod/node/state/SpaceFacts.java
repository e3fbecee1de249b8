package synod.node.state;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import synod.storage.file.DiskUse;

/**
 * The disk space on which admission depends. The guardian writes what it measures on the disk, the
 * housekeeping actor writes whether this node exceeds its quota, and the membership actor writes
 * the nodes that cause puts to be refused and the limit on stored results. Any thread may read.
 */
public final class SpaceFacts {
  private volatile DiskUse diskUse = DiskUse.UNKNOWN;
  private volatile boolean exceedsQuota;
  private volatile String whyNoRepair = "";
  private volatile String whyNoPuts = "";
  private volatile SortedSet<String> overQuota = Collections.emptySortedSet();
  private volatile Optional<LogReserve> logReserve = Optional.empty();
  private volatile long resultLimit = Long.MAX_VALUE;

  /**
   * The disk use of the data directory, whose free space is at most a second old; {@link
   * DiskUse#UNKNOWN} on a node that has just started.
   */
  public DiskUse diskUse() {
    return diskUse;
  }

  public void diskUse(DiskUse measured) {
    diskUse = measured;
  }

  /** Why the data cannot be moved aside for a repair, at most a second ago; empty if it can. */
  public String whyNoRepair() {
    return whyNoRepair;
  }

  public void whyNoRepair(String reason) {
    whyNoRepair = reason;
  }

  /** Whether this replica's data has exceeded the quota, and not yet dropped to 10% below it. */
  public boolean exceedsQuota() {
    return exceedsQuota;
  }

  public void exceedsQuota(boolean exceeds) {
    exceedsQuota = exceeds;
  }

  /** The limit that causes puts to be refused, and how to raise it; empty if they are accepted. */
  public String whyNoPuts() {
    return whyNoPuts;
  }

  public void whyNoPuts(String reason) {
    whyNoPuts = reason;
  }

  /** The limit on all writes; empty unless a needed log is nearly full and cannot be trimmed. */
  public Optional<LogReserve> logReserve() {
    return logReserve;
  }

  public void logReserve(Optional<LogReserve> reserve) {
    logReserve = reserve;
  }

  /** The nodes that exceed their disk quota. Puts are refused while there are any. */
  public SortedSet<String> overQuota() {
    return overQuota;
  }

  public void overQuota(SortedSet<String> nodes) {
    overQuota = Collections.unmodifiableSortedSet(nodes);
  }

  /** The {@link ReplicaView#resultBytes} above which sessions must acknowledge results sooner. */
  public long resultLimit() {
    return resultLimit;
  }

  public void resultLimit(long bytes) {
    resultLimit = bytes;
  }
}
