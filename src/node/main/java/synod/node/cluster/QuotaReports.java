package synod.node.cluster;

import java.time.Duration;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Other nodes that have said that their disk quota is used up. They repeat it for as long as it is.
 * Belongs to one thread.
 */
final class QuotaReports {
  private final Map<String, Long> until = new TreeMap<>();
  private final long valid;

  /**
   * @param valid how long a report counts: several may be lost
   */
  QuotaReports(Duration valid) {
    this.valid = valid.toNanos();
  }

  void heard(String node, long now) {
    until.put(node, now + valid);
  }

  /** The nodes with a report that still counts. */
  SortedSet<String> nodes(long now) {
    until.values().removeIf(end -> end - now <= 0);
    return new TreeSet<>(until.keySet());
  }
}
