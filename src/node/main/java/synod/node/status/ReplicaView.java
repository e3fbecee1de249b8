package synod.node.status;

import java.util.Map;
import java.util.Set;

/**
 * A consistent view of a node's replica at one moment, without its progress.
 *
 * @param programVersion the highest {@link synod.model.FormatVersion} that this node's program
 *     supports
 * @param clusterVersion the cluster's format version, as of the last applied entry
 * @param compacted changes up to this revision can't be read any more
 * @param historyBytes the size of the history, including compacted changes that aren't deleted yet
 * @param sweeping whether compacted changes are still to be deleted
 * @param differing nodes whose replica's state differed from this one's at the last comparison
 * @param announced the versions that nodes support by their own account; collected on the leader's
 *     node while the cluster's version is below its own, without nodes that haven't answered
 */
public record ReplicaView(
    int programVersion,
    int clusterVersion,
    long compacted,
    long historyBytes,
    boolean sweeping,
    Set<String> differing,
    Map<String, Integer> announced) {
  public ReplicaView withAnnounced(Map<String, Integer> versions) {
    return new ReplicaView(
        programVersion,
        clusterVersion,
        compacted,
        historyBytes,
        sweeping,
        differing,
        Map.copyOf(versions));
  }
}
