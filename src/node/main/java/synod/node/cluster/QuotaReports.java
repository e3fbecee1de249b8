package synod.node.cluster;

import java.time.Duration;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The other nodes that have reported an exhausted disk quota. They repeat the report while the
 * condition lasts. Not thread-safe.
 */
final class QuotaReports {
  private final Map<String, Long> until = new TreeMap<>();
  private final long valid;

  /**
   * @param valid how long a report stays valid; long enough to cover several lost reports
   */
  QuotaReports(Duration valid) {
    this.valid = valid.toNanos();
  }

  void heard(String node, long now) {
    until.put(node, now + valid);
  }

  /** The nodes with a report that is still valid. */
  SortedSet<String> nodes(long now) {
    until.values().removeIf(end -> end - now <= 0);
    return new TreeSet<>(until.keySet());
  }
}
