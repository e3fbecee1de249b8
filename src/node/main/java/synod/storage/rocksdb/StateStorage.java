package synod.storage.rocksdb;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import synod.storage.file.DirectoryLock;
import synod.storage.file.StorageFailure;
import synod.store.backend.OrderedStore;

/**
 * The learner's state, in a RocksDB database. A commit survives a crash of the process; a power cut
 * may lose the latest commits, at most those since the last {@link #flush()}. The state found
 * afterwards is always one that was committed, without gaps.
 *
 * <p>Commits, {@link #flush}, {@link #pin}, {@link #dropDeleted} and {@link #close} belong to one
 * thread at a time; reads may come from any.
 */
public final class StateStorage implements OrderedStore, AutoCloseable {
  /** The name of the directory, within the data directory, that holds the state. */
  public static final String DIRECTORY = "state";

  private static final long WRITE_BUFFER = 16L << 20;
  private static final long CACHE = 16L << 20;

  /**
   * The number of bytes after which a new log file is started. It is well below the write buffer's
   * size, so that RocksDB never starts one itself. RocksDB would leave the old file unsynced, and a
   * power failure could then lose its end while keeping the start of the new file.
   */
  private static final long ROLL = WRITE_BUFFER / 2;

  /** Generous estimate of the memory overhead of a change. */
  private static final int OVERHEAD = 64;

  private final Database database;

  /** The lock on a stopped node's data directory, released with this storage; else null. */
  private final DirectoryLock lock;

  private long sinceRoll;
  private boolean staged;

  private StateStorage(Database database, DirectoryLock lock) {
    this.database = database;
    this.lock = lock;
  }

  public static StateStorage open(Path directory) {
    return new StateStorage(Database.open(directory, options()), null);
  }

  /** Opens a state only to recover and read it, without compaction. */
  public static StateStorage openBriefly(Path directory) {
    return new StateStorage(Database.open(directory, options().withoutCompaction()), null);
  }

  /** Opens the state for reading only: a commit fails. Takes over the lock, if there is one. */
  public static StateStorage openReadOnly(Path directory, DirectoryLock lock) {
    return new StateStorage(Database.openReadOnly(directory, options()), lock);
  }

  private static DatabaseOptions options() {
    return new DatabaseOptions(WRITE_BUFFER, CACHE);
  }

  @Override
  public byte[] get(byte[] key) {
    return database.get(key);
  }

  @Override
  public Cursor scan(byte[] from, byte[] to) {
    return database.scan(from, to);
  }

  @Override
  public Snapshot snapshot() {
    return database.snapshot();
  }

  @Override
  public void stage(List<Change> changes) {
    staged = true;
    database.write(changes);
  }

  /** Whether a write has failed or a commit was left incomplete. */
  public boolean mustBeReopened() {
    return hasFailed() || staged;
  }

  @Override
  public void commit(List<Change> changes) {
    database.write(changes);
    staged = false;
    for (Change change : changes) {
      int value = change.value() == null ? 0 : change.value().length;
      sinceRoll += OVERHEAD + change.key().length + value;
    }
    if (sinceRoll >= ROLL) {
      database.roll();
      sinceRoll = 0;
    }
  }

  @Override
  public void deleteRange(byte[] from, byte[] to) {
    database.write(Optional.of(new Database.KeyRange(from, to)), List.of());
  }

  /**
   * Whether a write failed because a file could not be opened. All later writes fail too, until the
   * state is closed and reopened, which recovers it as after a crash.
   *
   * @throws StorageFailure if a write failed for another reason, which is permanent
   */
  public boolean hasFailed() {
    return database.hasFailed();
  }

  @Override
  public void flush() {
    database.sync();
  }

  /**
   * Frees the disk space of deleted data, in the background: merges tables until all are in the
   * last level. Every commit is durable on return.
   */
  public void dropDeleted() {
    database.roll();
    sinceRoll = 0;
    database.merge();
  }

  /**
   * Pins the files that hold every commit up to now, for {@link
   * synod.storage.snapshot.Checkpoints#create}. Doesn't wait for the disk.
   *
   * @return to be closed by the caller; until then no file of this state is deleted
   * @throws StorageFailure if the state is closed, or its files can't be listed
   */
  public PinnedFiles pin() {
    return database.pin();
  }

  /** On return every commit is durable, unless one failed. */
  @Override
  public void close() {
    try {
      database.close();
    } finally {
      if (lock != null) {
        lock.close();
      }
    }
  }
}
