package synod.node.replica;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.node.health.NodeEvent;
import synod.node.message.LearnerMessage;
import synod.node.runtime.NodeContext;
import synod.node.runtime.RoleRef;
import synod.paxos.Effect;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.paxos.Snapshot;
import synod.platform.concurrent.Causes;
import synod.storage.file.DiskUse;
import synod.storage.file.TransientStorageFailure;
import synod.storage.log.WalAppender;
import synod.storage.snapshot.SnapshotStore;
import synod.storage.task.MaintenanceTask;
import synod.storage.task.TaskFailures;
import synod.store.KvStateMachine;

/**
 * Takes the learner's snapshots and releases the log below them, and stores and verifies the
 * snapshots that it fetches. The work on a snapshot runs on another thread, which notifies the
 * learner's actor when it is done.
 */
final class LearnerSnapshots {
  /** Approximate disk overhead of an entry. */
  private static final int ENTRY_OVERHEAD = 64;

  /** The number of election timeouts after which a failed snapshot is taken again. */
  private static final int RETRY_TIMEOUTS = 5;

  private final NodeContext node;
  private final RoleRef<LearnerMessage> learner;
  private final SnapshotStore store;
  private final WalAppender log;
  private final TaskFailures failures;
  private final SnapshotReceivers receivers = new SnapshotReceivers();

  /** When the latest snapshot was started or has failed. The snapshot thread sets it too. */
  private volatile long attemptedAt;

  LearnerSnapshots(NodeContext node, RoleRef<LearnerMessage> learner) {
    this.node = node;
    this.learner = learner;
    this.store = node.storage().snapshots();
    this.log = node.storage().walAppender();
    this.failures = node.storage().failures();
    this.attemptedAt = node.now();
  }

  /** Counts applied entries toward the next snapshot. */
  void countApplied(List<Entry> entries) {
    long bytes = 0;
    for (Entry entry : entries) {
      bytes += entry.value().length + ENTRY_OVERHEAD;
    }
    store.countApplied(bytes);
  }

  boolean isDue() {
    return store.isDue();
  }

  /** Takes a snapshot. Blocks until the state is durable. */
  void take() {
    attemptedAt = node.now();
    try {
      store.take(
          snapshot -> {
            failures.succeeded(MaintenanceTask.SNAPSHOT);
            learner.send(new LearnerMessage.SnapshotTaken(snapshot));
          },
          this::failed);
    } catch (TransientStorageFailure e) {
      failed(Causes.message(e));
      throw e;
    }
  }

  private void failed(String problem) {
    attemptedAt = node.now();
    failures.failedWithoutLogging(MaintenanceTask.SNAPSHOT, problem);
    node.events().publish(new NodeEvent.SnapshotFailed(node.name(), problem));
  }

  /**
   * Whether a failed snapshot should be taken again. In an idle cluster, no entry makes the next
   * snapshot due, although a peer may be waiting for it.
   */
  boolean isRetryDue(long now) {
    long delay = RETRY_TIMEOUTS * node.config().timing().electionTimeoutMax().toNanos();
    return hasFailed() && !store.isTaking() && now - attemptedAt >= delay;
  }

  boolean hasFailed() {
    return failures.hasFailed(MaintenanceTask.SNAPSHOT);
  }

  /**
   * Takes a snapshot, so that the log can be trimmed. Blocks until the state is durable.
   *
   * @param merged see {@link LearnerMessage.ReclaimSpace}
   */
  void reclaimSpace(@Nullable CompletableFuture<Void> merged) {
    if (merged != null) {
      store.dropDeleted(merged);
    }
    if (!store.isTaking()) {
      take();
    }
  }

  /**
   * Takes a snapshot if the log has a gap after the previous snapshot. Other nodes may need state
   * that only this node holds, possibly even to reach the current epoch. The snapshot is taken now
   * because an idle cluster may never produce another entry to trigger one.
   */
  void makeStateAvailable(KvStateMachine machine) {
    long newest = store.newest().map(Snapshot::slot).orElse(0L);
    if (machine.applied() > newest && !log.range().covers(newest + 1, machine.applied())) {
      take();
    }
  }

  /**
   * Takes a fresh snapshot for a new node, which starts from a snapshot if the log has been
   * trimmed. Copying a fresh snapshot is faster than applying the entries since the previous
   * snapshot.
   */
  void prepareForNewNode() {
    if (log.range().from() > 1 && !store.isTaking()) {
      take();
    }
  }

  /** See {@link SnapshotReceivers#heard}. */
  void heard(String peer, Message message, long applied, long now) {
    receivers.heard(peer, message, applied, now);
  }

  /**
   * Releases the chosen values up to the oldest snapshot, once the acceptor has trimmed them. A
   * node that fetches the oldest snapshot needs only later entries. The same is true of replay
   * after a restart, because the state was flushed before the snapshot was taken. The {@link
   * SnapshotReceivers} may need earlier entries. So does a replica that is only slightly behind,
   * which would otherwise fetch the whole state. Its entries are kept unless the disk is nearly
   * full.
   */
  void releaseLog(KvStateMachine machine, DiskUse use) {
    long margin = use.nearlyFull() ? 0 : store.keptSlots();
    long below = Math.min(store.oldestSlot(), machine.applied()) + 1 - margin;
    long needed = receivers.firstNeededSlot(use, node.now());
    log.releaseApplied(
        Math.min(below, needed), node.membership().get().mayHoldVotesIn(machine.epoch()));
  }

  /** Stores bytes of the snapshot that is being fetched. */
  void write(Effect.WriteSnapshotPart part) {
    Snapshot snapshot = part.snapshot();
    store.write(
        snapshot,
        part.offset(),
        part.bytes(),
        upTo -> learner.send(new LearnerMessage.SnapshotPartWritten(snapshot, upTo)),
        unusable(snapshot));
  }

  /** Verifies the snapshot that was fetched. */
  void verify(Snapshot snapshot) {
    store.verify(
        snapshot,
        () -> learner.send(new LearnerMessage.SnapshotVerified(snapshot)),
        unusable(snapshot));
  }

  private Consumer<String> unusable(Snapshot snapshot) {
    return reason -> learner.send(new LearnerMessage.SnapshotUnusable(snapshot, reason));
  }
}
