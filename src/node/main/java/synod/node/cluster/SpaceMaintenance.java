package synod.node.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import synod.model.Command;
import synod.node.config.NodeConfig;
import synod.node.message.LearnerMessage;
import synod.node.runtime.NodeContext;
import synod.node.runtime.RoleRef;
import synod.node.status.NodeEvent;
import synod.node.status.ReplicaView;
import synod.storage.file.DiskUse;
import synod.storage.rocksdb.StateStorage;

/**
 * Limits disk use: tracks which nodes have exceeded their quota, reclaims space while any has, and
 * decides when to compact the history. Not thread-safe.
 */
final class SpaceMaintenance {
  /** How long a node's report stays valid; long enough to cover several lost reports. */
  private static final Duration REPORT_VALIDITY = HousekeepingActor.INTERVAL.multipliedBy(5);

  private final NodeContext node;
  private final RoleRef<LearnerMessage> learner;
  private final ReclaimSchedule reclaiming = new ReclaimSchedule();
  private final AutoCompaction autoCompaction;

  /** The revision up to which {@link #autoCompaction} wants the history compacted. */
  private long compactionDue;

  /** The other nodes that have exceeded their quota, with the expiry times of their reports. */
  private final Map<String, Long> reports = new TreeMap<>();

  SpaceMaintenance(NodeContext node, RoleRef<LearnerMessage> learner) {
    this.node = node;
    this.learner = learner;
    autoCompaction = new AutoCompaction(node.config().housekeeping().retention(), node.now());
  }

  /** Records that another node has exceeded its quota. */
  void reportedOverQuota(String from) {
    reports.put(from, node.now() + REPORT_VALIDITY.toNanos());
    publishOverQuota();
  }

  /** Updates the status, by which the gateway decides whether to refuse puts. */
  void publishOverQuota() {
    long now = node.now();
    reports.values().removeIf(expiry -> expiry - now <= 0);
    SortedSet<String> names = new TreeSet<>(reports.keySet());
    if (node.status().diskUse().overQuota()) {
      names.add(node.name());
    }
    if (!names.equals(node.status().overQuota())) {
      node.status().overQuota(names);
      node.events().publish(new NodeEvent.QuotaExceeded(node.name(), names));
    }
  }

  /** Disk space is freed only when the log is trimmed, which needs snapshots on enough nodes. */
  void reclaimIfDue(ReplicaView replica) {
    List<Long> held =
        List.of(node.status().view().revision(), replica.compacted(), replica.historyBytes());
    if (reclaiming.isDue(!node.status().overQuota().isEmpty(), held, node.now())) {
      DiskUse use = node.status().diskUse();
      long state = use.usedBytes().getOrDefault(StateStorage.DIRECTORY, 0L);
      boolean fits = !use.low() && use.freeBytes() > state;
      learner.tell(new LearnerMessage.ReclaimSpace(use.overQuota() && fits));
    }
  }

  boolean isReclaiming() {
    return reclaiming.isAtWork();
  }

  /** Advances the schedule of compactions, which runs on every node. */
  void followRetention(ReplicaView replica) {
    boolean isIndexFull = node.status().load().heaps().isIndexFull();
    compactionDue =
        autoCompaction.target(
            node.status().view().revision(), replica.compacted(), isIndexFull, node.now());
  }

  /** Returns the command that compacts the history, if it is too long or space is needed. */
  Optional<Command> compaction(ReplicaView replica) {
    if (compactionDue > replica.compacted()) {
      return Optional.of(new Command.Compact(compactionDue));
    }
    NodeConfig.Housekeeping limits = node.config().housekeeping();
    long revisions = node.status().view().revision() - replica.compacted();
    boolean isLong =
        revisions > limits.historyRevisions() || replica.historyBytes() > limits.historyBytes();
    boolean needsSpace = limits.retention().yieldsWhenFull() && isReclaiming();
    if (!replica.sweeping() && revisions > 1 && (isLong || needsSpace)) {
      // Keep half of what the limits allow, so that compactions are infrequent.
      double share =
          Math.min(1, (double) limits.historyBytes() / Math.max(1, replica.historyBytes()));
      long kept = (long) (Math.min(limits.historyRevisions(), revisions * share) / 2);
      return Optional.of(new Command.Compact(replica.compacted() + revisions - kept));
    }
    // Each entry deletes a few of the compacted changes, and gives the next snapshot its slot.
    return isReclaiming()
        ? Optional.of(new Command.Compact(replica.compacted()))
        : Optional.empty();
  }
}
