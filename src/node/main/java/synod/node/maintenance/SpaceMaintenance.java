package synod.node.maintenance;

import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Supplier;
import synod.model.internal.Command;
import synod.node.config.NodeConfig;
import synod.node.health.NodeEvent;
import synod.node.maintenance.HousekeepingActor.ShortOfSpace;
import synod.node.message.LearnerMessage;
import synod.node.runtime.NodeContext;
import synod.node.runtime.RoleRef;
import synod.node.state.ReplicaView;
import synod.paxos.Quorums;
import synod.storage.DataDirectory;
import synod.storage.file.DiskUse;

/**
 * Limits disk usage: makes the gateway refuse puts while space is low, reclaims the space of
 * deleted data, and decides when to compact the history. Not thread-safe.
 */
final class SpaceMaintenance {
  private final NodeContext node;
  private final RoleRef<LearnerMessage> learner;
  private final Supplier<Quorums> quorums;
  private final Shortages shortages = new Shortages();
  private final ReclaimSchedule reclaiming = new ReclaimSchedule();
  private final AutoCompaction autoCompaction;

  /** The revision up to which {@link #autoCompaction} wants the history compacted. */
  private long compactionDue;

  /** Whether this replica's data has exceeded the quota and not yet dropped to 10% below it. */
  private boolean overQuota;

  private boolean nearlyFull;

  SpaceMaintenance(NodeContext node, RoleRef<LearnerMessage> learner, Supplier<Quorums> quorums) {
    this.node = node;
    this.learner = learner;
    autoCompaction = new AutoCompaction(node.config().housekeeping().retention(), node.now());
    this.quorums = quorums;
  }

  /**
   * Whether a change of the replica must be handled before the next periodic check, because it
   * crosses a threshold of the quota or leaves history to delete. Thread-safe.
   */
  boolean isUrgent(ReplicaView before, ReplicaView after) {
    NodeConfig.Limits limits = node.config().limits();
    long from = before.dataBytes();
    long to = after.dataBytes();
    return (!limits.isOverQuota(from, false) && limits.isOverQuota(to, false))
        || (limits.isOverQuota(from, true) && !limits.isOverQuota(to, true))
        || (!before.sweeping() && after.sweeping());
  }

  /**
   * Checks this node's space. Returns the report for the other nodes if space is short, or if a
   * shortage has just ended.
   */
  Optional<ShortOfSpace> check(ReplicaView replica) {
    boolean wasShort = overQuota || nearlyFull;
    overQuota = node.config().limits().isOverQuota(replica.dataBytes(), overQuota);
    nearlyFull = node.state().space().diskUse().nearlyFull();
    ShortOfSpace report =
        new ShortOfSpace(node.config().fingerprint(), node.name(), overQuota, nearlyFull);
    reported(report);
    return overQuota || nearlyFull || wasShort ? Optional.of(report) : Optional.empty();
  }

  /** Records that a node is short of space. The gateway checks this before it accepts puts. */
  void reported(ShortOfSpace report) {
    shortages.report(report.from(), report.overQuota(), report.nearlyFull(), node.now());
    SortedSet<String> names = shortages.refusingPuts(quorums.get(), node.now());
    if (!names.equals(node.state().space().overQuota())) {
      node.state().space().overQuota(names);
      node.events().publish(new NodeEvent.QuotaExceeded(node.name(), names));
    }
  }

  /**
   * Asks the learner to merge its files or take a snapshot, if either is due.
   *
   * @return whether a step was due; if so, the next snapshot needs a new log entry
   */
  boolean reclaimIfDue(ReplicaView replica) {
    DiskUse use = node.state().space().diskUse();
    long snapshotBytes = use.usedBytes().getOrDefault(DataDirectory.CHECKPOINTS, 0L);
    ReclaimSchedule.Step step =
        reclaiming.next(
            replica.dataBytes(), replica.sweeping(), snapshotBytes, use.nearlyFull(), node.now());
    if (step == ReclaimSchedule.Step.NONE) {
      return false;
    }
    boolean fits = !use.low() && use.freeBytes() > replica.dataBytes();
    learner.send(new LearnerMessage.ReclaimSpace(step == ReclaimSchedule.Step.MERGE && fits));
    return true;
  }

  /** Advances the compaction schedule, which every node tracks. */
  void followRetention(ReplicaView replica) {
    boolean isIndexFull = node.state().heaps().isIndexFull();
    compactionDue =
        autoCompaction.target(
            node.facts().view().revision(), replica.compacted(), isIndexFull, node.now());
  }

  /** Returns a compaction command if the history is too long or space is needed. */
  Optional<Command> compaction(ReplicaView replica) {
    if (compactionDue > replica.compacted()) {
      return Optional.of(new Command.Compact(compactionDue));
    }
    NodeConfig.Housekeeping limits = node.config().housekeeping();
    long revisions = node.facts().view().revision() - replica.compacted();
    boolean isLong =
        revisions > limits.historyRevisions() || replica.historyBytes() > limits.historyBytes();
    boolean needsSpace =
        limits.retention().yieldsWhenFull() && !node.state().space().overQuota().isEmpty();
    if (!replica.sweeping() && ((revisions > 1 && isLong) || (revisions > 0 && needsSpace))) {
      // Compact the history to half of its limits, so that compactions are infrequent.
      double share =
          Math.min(1, (double) limits.historyBytes() / Math.max(1, replica.historyBytes()));
      long kept = (long) (Math.min(limits.historyRevisions(), revisions * share) / 2);
      return Optional.of(new Command.Compact(replica.compacted() + revisions - kept));
    }
    return sweep(replica);
  }

  /** Returns a command that deletes more of the compacted changes, if any remain. */
  Optional<Command> sweep(ReplicaView replica) {
    return replica.sweeping() ? Optional.of(new Command.Tick()) : Optional.empty();
  }
}
