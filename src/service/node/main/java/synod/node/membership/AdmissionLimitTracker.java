package synod.node.membership;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import synod.logging.Log;
import synod.membership.Members;
import synod.membership.MembershipView;
import synod.node.config.HeapBudget;
import synod.node.health.NodeEvent;
import synod.node.runtime.NodeContext;
import synod.node.state.AdmissionLimits;
import synod.node.state.MemberHeaps;
import synod.node.state.NodeHealth;
import synod.node.state.Publisher;
import synod.node.state.ReplicaSize;
import synod.paxos.Quorums;

/**
 * Derives from the members' reports what this node may admit: the limits of the smallest heap,
 * whether puts must be refused for lack of space, and the limit on stored results. Used only by the
 * {@link MembershipActor}.
 */
final class AdmissionLimitTracker {
  private static final Log LOG = Log.of(AdmissionLimitTracker.class);

  /** The limit on stored results while disks are full. It leaves room for concurrent deletes. */
  static final long RESULTS_ON_FULL_DISKS = 1 << 20;

  /** The limit on stored results at a replica without a quota. */
  private static final long RESULTS_WITHOUT_QUOTA = 1 << 30;

  private final NodeContext node;
  private final Publisher<AdmissionLimits> limits;
  private final Supplier<ReplicaSize> replica;
  private boolean hasWarnedOfHeap;
  private boolean wasIndexFull;

  AdmissionLimitTracker(
      NodeContext node, Publisher<AdmissionLimits> limits, Supplier<ReplicaSize> replica) {
    this.node = node;
    this.limits = limits;
    this.replica = replica;
  }

  void apply(MembershipView view) {
    Members members = view.members();
    if (members == null) {
      return;
    }
    Map<String, NodeHealth> healthByNode = new TreeMap<>();
    view.verifiedReports()
        .forEach(report -> healthByNode.put(report.name(), NodeHealth.of(report)));
    SortedSet<String> refusing = refusingPuts(members.quorums(), healthByNode);
    Optional<String> reason = whyNoPuts(refusing, healthByNode);
    AdmissionLimits before = limits.get();
    MemberHeaps heaps = before.heaps();
    for (Map.Entry<String, NodeHealth> member : healthByNode.entrySet()) {
      NodeHealth.Memory memory = member.getValue().memory();
      heaps = heaps.reported(member.getKey(), memory.heap(), members.nodes());
      warnOfSmallHeap(member.getKey(), memory);
    }
    long results = resultLimit(refusing, healthByNode);
    limits.publish(new AdmissionLimits(reason, refusing, results, heaps));
    if (!reason.equals(before.whyNoPuts()) || !refusing.equals(before.overQuota())) {
      node.events().publish(new NodeEvent.QuotaExceeded(node.name(), refusing, reason.orElse("")));
    }
    logFullIndex(heaps);
  }

  /**
   * Returns the nodes that cause puts to be refused. A node that exceeds its quota is always
   * included. A node with a nearly full disk is included if the acceptors with free space do not
   * form a quorum. The remaining space is reserved for deletes and membership changes.
   *
   * @param healthByNode the health of the members that answer, by name
   */
  static SortedSet<String> refusingPuts(Quorums quorums, Map<String, NodeHealth> healthByNode) {
    SortedSet<String> refusing = new TreeSet<>();
    Set<String> nearlyFull = new HashSet<>();
    Set<String> withRoom = new HashSet<>();
    healthByNode.forEach(
        (name, health) -> {
          (health.space().nearlyFull() ? nearlyFull : withRoom).add(name);
          if (health.space().overQuota()) {
            refusing.add(name);
          }
        });
    if (!quorums.isPhase2(withRoom)) {
      refusing.addAll(nearlyFull);
    }
    return refusing;
  }

  /**
   * Returns how many bytes of results the sessions may store freely: the smallest quota of a
   * replica, which is {@link #RESULTS_WITHOUT_QUOTA} if it has none, or {@link
   * #RESULTS_ON_FULL_DISKS} while full disks cause puts to be refused.
   */
  static long resultLimit(SortedSet<String> refusing, Map<String, NodeHealth> healthByNode) {
    long limit = Long.MAX_VALUE;
    for (Map.Entry<String, NodeHealth> member : healthByNode.entrySet()) {
      NodeHealth.Space space = member.getValue().space();
      if (space.nearlyFull() && refusing.contains(member.getKey())) {
        limit = Math.min(limit, RESULTS_ON_FULL_DISKS);
      } else {
        limit =
            Math.min(limit, space.quotaBytes() > 0 ? space.quotaBytes() : RESULTS_WITHOUT_QUOTA);
      }
    }
    return limit;
  }

  /** Names the limit that each of the {@link #refusingPuts} nodes has reached, and the remedy. */
  static Optional<String> whyNoPuts(
      SortedSet<String> refusing, Map<String, NodeHealth> healthByNode) {
    List<String> overQuota = new ArrayList<>();
    List<String> full = new ArrayList<>();
    healthByNode.forEach(
        (name, health) -> {
          if (refusing.contains(name)) {
            (health.space().overQuota() ? overQuota : full).add(name);
          }
        });
    List<String> reasons = new ArrayList<>();
    if (!overQuota.isEmpty()) {
      reasons.add(
          "the disk quota of "
              + String.join(", ", overQuota)
              + " is used up: delete keys and compact the history, or raise synod.storage.quota"
              + " (--quota-backend-bytes)");
    }
    if (!full.isEmpty()) {
      reasons.add(
          "the disk of "
              + String.join(", ", full)
              + " has less than four times synod.limits.low-space-bytes free: free or add disk space or, while more than that setting is free, delete keys and compact the history");
    }
    return reasons.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", reasons));
  }

  private void logFullIndex(MemberHeaps heaps) {
    long indexBytes = replica.get().indexBytes();
    if (heaps.isIndexFull(indexBytes) != wasIndexFull) {
      wasIndexFull = !wasIndexFull;
      if (wasIndexFull) {
        LOG.warn("{}", heaps.describeFullIndex(indexBytes));
      } else {
        LOG.info("the key index has room again: new keys are accepted");
      }
    }
  }

  private void warnOfSmallHeap(String name, NodeHealth.Memory memory) {
    long heap = node.config().admission().heap();
    LongPredicate isSufficient =
        size ->
            HeapBudget.largestRequest(size) >= memory.maxRequestBytes()
                && HeapBudget.indexLimit(size) > memory.indexBytes();
    if (!hasWarnedOfHeap && !name.equals(node.name()) && !isSufficient.test(heap)) {
      hasWarnedOfHeap = true;
      LOG.warn(
          "this node's heap lowers the limits of the whole cluster: {} has a key index of {} MiB and allows requests of {} bytes; {}",
          name,
          memory.indexBytes() >> 20,
          memory.maxRequestBytes(),
          HeapBudget.advice(heap, isSufficient));
    }
  }
}
