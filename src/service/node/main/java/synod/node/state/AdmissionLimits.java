package synod.node.state;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import synod.node.config.NodeConfig;

/**
 * The limits on requests that the membership actor derives from the members' reports.
 *
 * @param whyNoPuts the limit that causes puts to be refused, and how to raise it; empty if they are
 *     accepted
 * @param overQuota the nodes that exceed their disk quota. Puts are refused while there are any
 * @param resultLimit the {@link ReplicaStats#resultBytes} above which sessions must acknowledge
 *     results sooner
 */
public record AdmissionLimits(
    Optional<String> whyNoPuts, SortedSet<String> overQuota, long resultLimit, MemberHeaps heaps) {
  public AdmissionLimits {
    overQuota = Collections.unmodifiableSortedSet(new TreeSet<>(overQuota));
  }

  /** Returns the limits before any report. The node's own heap must limit its first request. */
  public static AdmissionLimits initial(NodeConfig config) {
    MemberHeaps heaps =
        MemberHeaps.UNKNOWN.reported(
            config.self().name(), config.admission().heap(), List.of(config.self()));
    return new AdmissionLimits(
        Optional.empty(), Collections.emptySortedSet(), Long.MAX_VALUE, heaps);
  }
}
