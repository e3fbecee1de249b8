package synod.membership;

import java.util.Collection;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Draws conclusions about running clusters from the reports of their members. */
public final class ClusterDiscovery {
  private ClusterDiscovery() {}

  /** Returns the latest reported epoch of each cluster, by cluster ID. */
  static SortedMap<String, Members> latest(Collection<PeerReport> reports) {
    SortedMap<String, Members> latest = new TreeMap<>();
    reports.stream()
        .filter(report -> !report.state().isIsolated())
        .flatMap(report -> report.cluster().stream())
        .forEach(
            members ->
                latest.merge(members.cluster(), members, (a, b) -> b.epoch() > a.epoch() ? b : a));
    return latest;
  }

  /** Whether a quorum of acceptors, with the disks that have their votes, meet a condition. */
  static boolean hasQuorum(
      Members members, Collection<PeerReport> reports, Predicate<PeerReport> condition) {
    return reports.stream()
            .filter(report -> report.isOf(members.cluster()) && !report.state().isIsolated())
            .filter(
                report ->
                    members.isVoterDisk(report.name(), report.disk()) && condition.test(report))
            .map(PeerReport::name)
            .distinct()
            .count()
        >= members.quorum();
  }

  /**
   * Returns the record with which a node starts again after moving its data aside, if its cluster
   * can do without that data. Otherwise, the data may be the only copy of a write.
   *
   * @param cluster the cluster's ID; empty if the node no longer knows it, in which case the
   *     cluster must list the node's address
   * @param reports recent reports of other nodes
   * @param newDisk a new random ID
   */
  public static Optional<NodeRecord> repair(
      Member self, String cluster, Collection<PeerReport> reports, String newDisk) {
    Predicate<PeerReport> isIntact =
        report ->
            !report.name().equals(self.name())
                && report.progress().accepts()
                && report.progress().learns();
    return latest(reports).values().stream()
        .filter(
            members ->
                cluster.isEmpty()
                    ? members.at(self.address()).isPresent()
                    : members.cluster().equals(cluster))
        // Acceptors that have only heard of an epoch may lack the entries before it.
        .filter(
            members ->
                hasQuorum(
                    members,
                    reports,
                    isIntact.and(report -> report.progress().epoch() == members.epoch())))
        .findFirst()
        .map(members -> NodeRecord.returningTo(members, newDisk));
  }
}
