package synod.storage.snapshot;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import synod.paxos.PaxosSettings;
import synod.paxos.Snapshot;
import synod.paxos.learner.Snapshots;

/**
 * The snapshots on a node's disk. Long tasks and their callbacks run sequentially on another
 * thread, and are lost if the process crashes. Only the learner's actor may call these methods,
 * except for {@link #read}, which any thread may call. The store survives restarts of the learner.
 */
public interface SnapshotStore extends Snapshots {
  /** Adds to the number of log bytes that have been applied since the last snapshot. */
  void countApplied(long bytes);

  /** Whether a new snapshot is due, and none is being taken. */
  boolean isDue();

  /**
   * Takes a snapshot of the current state, or of a slightly later state. Both the snapshot and the
   * state that it covers are durable when the callback is called. Blocks for as long as a {@link
   * synod.store.backend.OrderedStore#write()} does.
   *
   * @param onFailed receives the reason; the partial snapshot has been deleted, and earlier
   *     snapshots are unaffected
   */
  void take(Consumer<Snapshot> onTaken, Consumer<String> onFailed);

  /** Whether a snapshot is being taken. */
  boolean isTaking();

  /**
   * Frees the disk space of data deleted from the state, in the background. Older snapshots still
   * retain that data. Blocks for as long as a {@link synod.store.backend.OrderedStore#write()}
   * does.
   *
   * @param done completes when that work has ended, or fails with its error
   */
  void dropDeleted(CompletableFuture<Void> done);

  /** The last slot applied in this node's oldest snapshot; 0 if there is none. */
  long oldestSlot();

  /**
   * The number of slots up to the oldest snapshot that the log keeps, so that a replica that is
   * slightly behind need not fetch the whole state.
   */
  default long keptSlots() {
    return PaxosSettings.CAUGHT_UP_SLOTS;
  }

  /**
   * Writes bytes of the snapshot that is being fetched.
   *
   * @param onWritten receives the total number of bytes stored
   * @param onFailed receives the reason; the partial snapshot has been deleted
   */
  void write(
      Snapshot snapshot,
      long offset,
      byte[] bytes,
      LongConsumer onWritten,
      Consumer<String> onFailed);

  /**
   * Frees the disk space of a download that the state has overtaken, in the background. A download
   * of a later slot is kept, because it may be resumed.
   */
  void discardDownloadUpTo(long applied);

  /**
   * Verifies a snapshot that has been fetched completely.
   *
   * @param onFailed receives the reason; the snapshot has been deleted
   */
  void verify(Snapshot snapshot, Runnable onVerified, Consumer<String> onFailed);

  /**
   * Replaces this node's state with that of a verified snapshot; {@link
   * synod.storage.NodeStorage#state()} returns the new one afterwards. Atomic: a crash leaves the
   * old state or the new one. Blocks.
   *
   * @throws synod.storage.file.StorageFailure if the disk fails
   */
  void install(Snapshot snapshot);
}
