package synod.node.state;

import java.util.Set;
import synod.model.internal.FeatureLevel;

/**
 * A consistent view of a node's replica at one moment, excluding its progress through the log.
 *
 * @param programVersion the highest {@link FeatureLevel} that this node's software supports
 * @param clusterVersion the cluster's feature level, as of the last applied entry
 * @param compacted the last compacted revision
 * @param historyBytes the size of the history, including compacted changes that aren't deleted yet
 * @param dataBytes the size of the keys, values and history, which the quota limits
 * @param sweeping whether compacted changes remain to be deleted
 * @param resultBytes the size of the results that sessions store for retries, which is not part of
 *     {@code dataBytes}
 * @param hasObsoleteResults whether results that no retry can request remain to be deleted
 * @param differing nodes whose state differed from this replica's state at the last comparison
 */
public record ReplicaStats(
    int programVersion,
    int clusterVersion,
    long compacted,
    long historyBytes,
    long dataBytes,
    boolean sweeping,
    long resultBytes,
    boolean hasObsoleteResults,
    Set<String> differing) {
  /** The view until the replica has been opened. */
  public static final ReplicaStats INITIAL =
      new ReplicaStats(
          FeatureLevel.LATEST, FeatureLevel.INITIAL, 0, 0, 0, false, 0, false, Set.of());

  /** Whether records remain that only further log entries delete. */
  public boolean needsCleanup() {
    return sweeping || hasObsoleteResults;
  }
}
