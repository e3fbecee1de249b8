package synod.node.maintenance;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import synod.model.internal.Command;
import synod.model.internal.Result;
import synod.model.request.Outcome;
import synod.node.config.NodeConfig;
import synod.node.health.NodeMonitor;
import synod.node.message.LearnerMessage;
import synod.node.runtime.NodeContext;
import synod.node.runtime.RoleRef;
import synod.node.state.Publisher;
import synod.node.state.ReplicaStats;
import synod.storage.DataDirectory;
import synod.storage.file.DiskUse;
import synod.storage.task.MaintenanceTask;
import synod.storage.task.TaskFailures;

/**
 * Limits disk usage: makes the gateway refuse puts while space is low, reclaims the space of
 * deleted data, and decides when to compact the history. Not thread-safe.
 */
final class SpaceMaintenance {
  private final NodeContext node;
  private final RoleRef<LearnerMessage> learner;
  private final Publisher<Boolean> exceedsQuota;
  private final NodeMonitor monitor;

  private final ReclaimSchedule reclaiming = new ReclaimSchedule();
  private final AutoCompaction autoCompaction;

  /** The revision up to which {@link #autoCompaction} wants the history compacted. */
  private long compactionDue;

  SpaceMaintenance(
      NodeContext node,
      RoleRef<LearnerMessage> learner,
      Publisher<Boolean> exceedsQuota,
      NodeMonitor monitor) {
    this.exceedsQuota = exceedsQuota;
    this.monitor = monitor;
    this.node = node;
    this.learner = learner;
    autoCompaction = new AutoCompaction(node.config().housekeeping().retention(), node.now());
  }

  /**
   * Whether a change of the replica must be handled before the next periodic check, because it
   * crosses a threshold of the quota or leaves history to delete. Thread-safe.
   */
  boolean isUrgent(ReplicaStats before, ReplicaStats after) {
    NodeConfig.Limits limits = node.config().limits();
    long from = before.dataBytes();
    long to = after.dataBytes();
    return (!limits.isOverQuota(from, false) && limits.isOverQuota(to, false))
        || (limits.isOverQuota(from, true) && !limits.isOverQuota(to, true))
        || (!before.sweeping() && after.sweeping());
  }

  /** Checks this node's quota. The node's reports then make all gateways refuse or accept puts. */
  void checkQuota(ReplicaStats replica) {
    exceedsQuota.publishIfChanged(
        node.config().limits().isOverQuota(replica.dataBytes(), exceedsQuota.get()));
  }

  /**
   * Asks the learner to merge its files or take a snapshot, if either is due.
   *
   * @return whether a step was due; if so, the next snapshot needs a new log entry
   */
  boolean reclaimIfDue(ReplicaStats replica) {
    DiskUse use = monitor.disk().use();
    long snapshotBytes = use.usedBytes().getOrDefault(DataDirectory.CHECKPOINTS, 0L);
    long bytes = replica.dataBytes() + replica.resultBytes();
    ReclaimSchedule.Step step =
        reclaiming.next(bytes, replica.sweeping(), snapshotBytes, use, node.now());
    if (step == ReclaimSchedule.Step.NONE) {
      return false;
    }
    boolean merges = step == ReclaimSchedule.Step.MERGE;
    learner.send(new LearnerMessage.ReclaimSpace(merges ? new CompletableFuture<>() : null));
    return true;
  }

  /** Advances the compaction schedule, which every node tracks. */
  void followRetention(ReplicaStats replica) {
    boolean isIndexFull =
        monitor.admission().heaps().isIndexFull(monitor.replicaSize().indexBytes());
    compactionDue =
        autoCompaction.target(
            monitor.summary().revision(), replica.compacted(), isIndexFull, node.now());
  }

  /** Returns a compaction command if the history is too long or space is needed. */
  Optional<Command> compaction(ReplicaStats replica) {
    if (compactionDue > replica.compacted()) {
      return Optional.of(new Command.Compact(compactionDue));
    }
    NodeConfig.Housekeeping limits = node.config().housekeeping();
    long revisions = monitor.summary().revision() - replica.compacted();
    boolean isLong =
        revisions > limits.historyRevisions() || replica.historyBytes() > limits.historyBytes();
    boolean needsSpace =
        limits.retention().yieldsWhenFull() && !monitor.admission().overQuota().isEmpty();
    if (!replica.sweeping() && ((revisions > 1 && isLong) || (revisions > 0 && needsSpace))) {
      // Compact the history to half of its limits, so that compactions are infrequent.
      double share =
          Math.min(1, (double) limits.historyBytes() / Math.max(1, replica.historyBytes()));
      long kept = (long) (Math.min(limits.historyRevisions(), revisions * share) / 2);
      return Optional.of(new Command.Compact(replica.compacted() + revisions - kept));
    }
    return sweep(replica);
  }

  /** Returns a command that deletes more compacted changes and obsolete results, if any remain. */
  Optional<Command> sweep(ReplicaStats replica) {
    return replica.needsCleanup() ? Optional.of(new Command.Tick()) : Optional.empty();
  }

  /** Records the outcome of a command from {@link #compaction} or {@link #sweep}. */
  void compactionEnded(Outcome outcome) {
    TaskFailures failures = node.storage().failures();
    switch (outcome) {
      case Outcome.Written written
          when (written.result() instanceof Result.Compacted
              || written.result() instanceof Result.Done) ->
          failures.succeeded(MaintenanceTask.COMPACTION);
      case Outcome.Refused refused -> failures.failed(MaintenanceTask.COMPACTION, refused.detail());
      case Outcome.Unknown unknown -> failures.failed(MaintenanceTask.COMPACTION, unknown.detail());
      case Outcome.Written _, Outcome.Partial _, Outcome.Answered _ ->
          failures.failed(MaintenanceTask.COMPACTION, "the store answered " + outcome);
    }
  }
}
