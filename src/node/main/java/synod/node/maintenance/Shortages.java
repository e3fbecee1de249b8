package synod.node.maintenance;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import synod.paxos.Quorums;

/**
 * Tracks which nodes are short of space, and decides whether puts must be refused. A shortage ends
 * when its node reports the end or no longer reports it. Times are in nanoseconds. Not thread-safe.
 */
final class Shortages {
  /** How long a report stays valid; long enough to cover several lost reports. */
  static final Duration VALIDITY = HousekeepingActor.INTERVAL.multipliedBy(5);

  // The expiry times of the reports, by node.
  private final Map<String, Long> overQuota = new HashMap<>();
  private final Map<String, Long> nearlyFull = new HashMap<>();

  /** Records a node's report, which replaces its previous one. */
  void report(String node, boolean isOverQuota, boolean isNearlyFull, long now) {
    Long expiry = now + VALIDITY.toNanos();
    overQuota.compute(node, (name, before) -> isOverQuota ? expiry : null);
    nearlyFull.compute(node, (name, before) -> isNearlyFull ? expiry : null);
  }

  /**
   * Returns the nodes that cause puts to be refused. A node that exceeds its quota is always
   * included. A node with a nearly full disk is included if the acceptors with free space do not
   * form a quorum. The remaining space is reserved for deletes.
   */
  SortedSet<String> refusingPuts(Quorums quorums, long now) {
    overQuota.values().removeIf(expiry -> expiry - now <= 0);
    nearlyFull.values().removeIf(expiry -> expiry - now <= 0);
    SortedSet<String> nodes = new TreeSet<>(overQuota.keySet());
    Set<String> withRoom = new HashSet<>(quorums.acceptors());
    withRoom.removeAll(nearlyFull.keySet());
    if (!quorums.isPhase2(withRoom)) {
      nodes.addAll(nearlyFull.keySet());
    }
    return nodes;
  }
}
