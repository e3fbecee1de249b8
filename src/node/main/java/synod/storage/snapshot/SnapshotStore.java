package synod.storage.snapshot;

import java.util.function.Consumer;
import java.util.function.LongConsumer;
import synod.paxos.Snapshot;
import synod.paxos.learner.Snapshots;

/**
 * The snapshots on a node's disk. Long tasks run on another thread, one after the other, which also
 * runs the callbacks; a crash of the process loses them. Only the learner's actor may call, except
 * for {@link #read}, which any thread may. It survives restarts of that role.
 */
public interface SnapshotStore extends Snapshots {
  /**
   * Counts the bytes applied since the last snapshot.
   *
   * @param bytes of the log, since the last call
   * @return whether a new snapshot is due, and none is being taken
   */
  boolean isDue(long bytes);

  /**
   * Takes a snapshot of the current state. Both the snapshot and the state up to it are durable
   * when the callback is called. Blocks for as long as a {@link
   * synod.store.backend.OrderedStore#flush()} does.
   *
   * @param onFailed takes the reason; nothing is left of it, and earlier snapshots are unaffected
   */
  void take(Consumer<Snapshot> onTaken, Consumer<String> onFailed);

  /** Whether one is being taken. */
  boolean isTaking();

  /**
   * Frees the disk space of data deleted from the state, in the background; older snapshots still
   * hold it. Blocks for as long as a {@link synod.store.backend.OrderedStore#flush()} does.
   */
  void dropDeleted();

  /** The last slot applied in this node's oldest snapshot; 0 if there is none. */
  long oldestSlot();

  /**
   * Writes bytes of the snapshot that is being fetched.
   *
   * @param onKept takes the number of bytes stored so far, from its beginning
   * @param onFailed takes the reason; nothing of the snapshot is left
   */
  void keep(
      Snapshot snapshot, long offset, byte[] bytes, LongConsumer onKept, Consumer<String> onFailed);

  /**
   * Verifies a snapshot that was fetched completely.
   *
   * @param onFailed takes the reason; nothing of the snapshot is left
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
