package synod.storage;

import synod.storage.rocksdb.PinnedFiles;
import synod.storage.rocksdb.StateStorage;
import synod.store.backend.CachingStore;
import synod.store.backend.OrderedStore;
import synod.store.backend.WriteBuffer;

/**
 * The learner's state while its database is open: the database, with a write buffer and a read
 * cache in front of it.
 *
 * <p>Invariant: all that is in memory of the state was read from the database since it was opened,
 * or is to be written to it. A database may hold less when it is opened anew than it had taken
 * before. So the three are opened together and thrown away together, and after a failed write none
 * of them is used again.
 *
 * <p>Belongs to the learner.
 */
final class OpenState implements AutoCloseable {
  /** Heap for the read cache: some 40,000 records with small values. */
  private static final int CACHE_BYTES = 8 << 20;

  private final StateStorage database;
  private final WriteBuffer buffer;

  /**
   * @param database closed with this
   * @param commitBytes size of the write buffer
   */
  OpenState(StateStorage database, long commitBytes) {
    this.database = database;
    this.buffer = new WriteBuffer(new CachingStore(database, CACHE_BYTES), commitBytes);
  }

  /** The state, with commits that aren't written yet. Not to be used once this is closed. */
  OrderedStore store() {
    return buffer;
  }

  /**
   * Whether a write failed for want of a resource: the state has to be opened anew, and may then
   * lack the latest commits, as after a crash of the process.
   *
   * @throws synod.storage.file.StorageFailure if a write failed otherwise, which is final
   */
  boolean hasFailed() {
    return database.hasFailed() || buffer.hasFailed();
  }

  /** Pins the files that hold every commit up to now, which is durable. */
  PinnedFiles pin() {
    buffer.flush();
    return database.pin();
  }

  /** Frees the disk space of deleted data, in the background. */
  void dropDeleted() {
    buffer.flush();
    database.dropDeleted();
  }

  /** Closes it after a failed write, without another one. */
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
