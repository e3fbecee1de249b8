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
  static Optional<MembershipEffect.Discard> discard(StepInputs inputs, Supplier<String> newDisk) {
    Optional<String> why = whyDiscard(inputs);
    if (why.isEmpty() || inputs.local().cannotDiscard().isPresent()) {
      return Optional.empty();
    }
    NodeRecord nodeRecord = inputs.nodeRecord();
    NodeRecord.Claim claim = nodeRecord.claim();
    String cluster = claim != null ? claim.members().cluster() : nodeRecord.clusterId();
    // The last report of an acceptor that has just crashed is still recent, but proves no quorum.
    List<PeerReport> answering =
        inputs.fresh().stream().filter(inputs::isAnswering).map(peer -> peer.report).toList();
    return ClusterDiscovery.repair(inputs.settings().self(), cluster, answering, newDisk.get())
        .map(next -> new MembershipEffect.Discard(next, why.get()));
  }

  /** Returns why this node's data should be moved aside; empty if it must be kept. */
  private static Optional<String> whyDiscard(StepInputs inputs) {
    boolean repairs = inputs.settings().repairs() && inputs.progress().leaderHistory() != null;
    if (inputs.nodeRecord().claim() != null) {
      return repairs && isUnwritten(inputs)
          ? Optional.of("it has never been written, and another cluster has this node as a member")
          : Optional.empty();
    }
    return repairs && inputs.nodeRecord().fork() == null
        ? inputs.local().damage()
        : Optional.empty();
  }

  /**
   * Every member of a restored cluster holds the backup's keys, even if it has joined with an empty
   * disk. A vote that has not been applied may be a write that was acknowledged just before a
   * crash.
   */
  private static boolean isUnwritten(StepInputs inputs) {
    RoleProgress progress = inputs.progress();
    return inputs.latest().restoredFrom().isEmpty()
        && progress.learns()
        && progress.lastWrite() == 0
        && progress.accepted() <= progress.applied();
  }
}
