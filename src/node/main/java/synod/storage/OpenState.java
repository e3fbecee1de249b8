package synod.storage;

import synod.storage.rocksdb.PinnedFiles;
import synod.storage.rocksdb.StateStorage;
import synod.store.backend.CachingStore;
import synod.store.backend.OrderedStore;
import synod.store.backend.WriteBuffer;

/**
 * The learner's open database, with a write buffer and a read cache in front of it.
 *
 * <p>Invariant: all state in memory was either read from the database since it was opened, or is
 * waiting to be written to it. A reopened database may have lost writes that it had accepted, so
 * the database, buffer and cache are opened and discarded together, and none is used after a failed
 * write.
 *
 * <p>Used only by the learner.
 */
final class OpenState implements AutoCloseable {
  /** The heap size of the read cache: about 40,000 records with small values. */
  private static final int CACHE_BYTES = 8 << 20;

  private final StateStorage database;
  private final WriteBuffer buffer;

  /**
   * @param database closed when this object is closed
   * @param commitBytes the size of the write buffer
   */
  OpenState(StateStorage database, long commitBytes) {
    this.database = database;
    this.buffer = new WriteBuffer(new CachingStore(database, CACHE_BYTES), commitBytes);
  }

  /** The state, including buffered commits. Must not be used after this object is closed. */
  OrderedStore store() {
    return buffer;
  }

  /**
   * Whether a write failed for lack of a resource. The state must then be reopened and may lack the
   * latest commits, as after a process crash.
   *
   * @throws synod.storage.file.StorageFailure if a write failed for another reason, which is
   *     permanent
   */
  boolean hasFailed() {
    return database.hasFailed() || buffer.hasFailed();
  }

  /** Makes all commits durable and pins the files that contain them. */
  PinnedFiles pin() {
    buffer.flush();
    return database.pin();
  }

  /** Frees the disk space of deleted data, in the background. */
  void dropDeleted() {
    buffer.flush();
    database.dropDeleted();
  }

  /** Closes the state after a failed write, without attempting another write. */
  void discard() {
    database.close();
  }

  /** On return every commit is durable, unless a write failed. */
  @Override
  public void close() {
    try {
      buffer.close();
    } finally {
      database.close();
    }
  }
}
