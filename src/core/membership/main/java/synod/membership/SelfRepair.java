package synod.membership;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Decides when a node moves damaged or foreign data aside, and starts again with an empty disk.
 *
 * <p>Invariant: data is moved aside only while a quorum of other acceptors can replace it. The data
 * of a diverged node is left to an operator, because it may hold the only copy of a write.
 */
final class SelfRepair {
  private SelfRepair() {}

  /** Returns the effect that repairs this node, if it may be repaired now. */
  static Optional<MembershipEffect.Discard> discard(StepInputs known, Supplier<String> newDisk) {
    Optional<String> why = whyDiscard(known);
    if (why.isEmpty() || known.local().cannotDiscard().isPresent()) {
      return Optional.empty();
    }
    NodeRecord nodeRecord = known.nodeRecord();
    NodeRecord.Claim claim = nodeRecord.claim();
    String cluster = claim != null ? claim.members().cluster() : nodeRecord.clusterId();
    // The last report of an acceptor that has just crashed is still recent, but proves no quorum.
    List<PeerReport> answering =
        known.fresh().stream().filter(known::isAnswering).map(peer -> peer.report).toList();
    return ClusterDiscovery.repair(known.settings().self(), cluster, answering, newDisk.get())
        .map(next -> new MembershipEffect.Discard(next, why.get()));
  }

  /** Returns why this node's data should be moved aside; empty if it must be kept. */
  private static Optional<String> whyDiscard(StepInputs known) {
    boolean repairs = known.settings().repairs() && known.progress().leaderHistory() != null;
    if (known.nodeRecord().claim() != null) {
      return repairs && isUnwritten(known)
          ? Optional.of("it has never been written, and another cluster has this node as a member")
          : Optional.empty();
    }
    return repairs && known.nodeRecord().fork() == null ? known.local().damage() : Optional.empty();
  }

  /**
   * Every member of a restored cluster holds the backup's keys, even if it has joined with an empty
   * disk. A vote that has not been applied may be a write that was acknowledged just before a
   * crash.
   */
  private static boolean isUnwritten(StepInputs known) {
    RoleProgress progress = known.progress();
    return known.latest().restoredFrom().isEmpty()
        && progress.learns()
        && progress.lastWrite() == 0
        && progress.accepted() <= progress.applied();
  }
}
