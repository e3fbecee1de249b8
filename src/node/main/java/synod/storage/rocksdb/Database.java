package synod.storage.rocksdb;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.rocksdb.FlushOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.storage.file.AcknowledgedMark;
import synod.storage.file.StorageFailure;
import synod.storage.file.StorageRefusedException;
import synod.storage.file.TransientStorageFailure;
import synod.store.backend.OrderedStore.Change;
import synod.store.backend.OrderedStore.Snapshot;
import synod.store.backend.StoreReader.Cursor;

/**
 * A safe wrapper around one RocksDB database. It opens only if it contains all acknowledged writes,
 * does not free native memory that a reader is using, and accepts no writes after one has failed.
 * If a write failed only because a file could not be opened, the caller must close and reopen the
 * database, which recovers it as after a crash.
 *
 * <p>Any thread may read. Only one thread at a time may write or close. RocksDB's exceptions are
 * converted to {@link StorageFailure} or {@link TransientStorageFailure}.
 */
public final class Database implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Database.class);

  private final Path directory;
  private final DatabaseOptions options;

  /** Its native memory is guarded by {@link #use}. */
  private final Opened opened;

  private final WriteOptions unsynced = new WriteOptions();
  private final SpaceReclaimer reclaimer = new SpaceReclaimer(this::dropFiles, this::mergeSome);
  private final Set<RocksCursor> cursors = ConcurrentHashMap.newKeySet();
  private final Set<org.rocksdb.Snapshot> snapshots = ConcurrentHashMap.newKeySet();

  /** Shared while native memory is in use, exclusive to free it. */
  private final ReentrantReadWriteLock use = new ReentrantReadWriteLock();

  private volatile boolean closed;

  /** Why the last write failed; null if it didn't. */
  private RuntimeException failure;

  /**
   * @param mark null if the database is read-only; so is {@code manifest}
   */
  private record Opened(RocksDB rocks, AcknowledgedMark mark, Manifest manifest) {
    void close() {
      rocks.close();
      if (mark != null) {
        mark.close();
      }
    }
  }

  private Database(Path directory, DatabaseOptions options, Opened opened) {
    this.directory = directory;
    this.options = options;
    this.opened = opened;
  }

  /**
   * Opens a database, or creates it if the directory has none. All of its contents are durable on
   * return. Takes ownership of the options.
   *
   * @throws StorageRefusedException if it is corrupt or has lost acknowledged writes
   */
  public static Database open(Path directory, DatabaseOptions options) {
    try {
      return new Database(directory, options, openFiles(directory, options));
    } catch (StorageRefusedException e) {
      options.close();
      throw e;
    }
  }

  private static Opened openFiles(Path directory, DatabaseOptions options) {
    AcknowledgedMark mark = null;
    RocksDB rocks = null;
    try {
      mark = AcknowledgedMark.openOrCreate(directory);
      // The mark names no manifest if the database's creation was interrupted.
      if (mark.fileNumber() > 0) {
        prepare(directory, mark);
      }
      options.options.setCreateIfMissing(mark.fileNumber() == 0);
      rocks = RocksDB.open(options.options, directory.toString());
      checkReached(directory, rocks.getLatestSequenceNumber(), mark);
      Manifest manifest = Manifest.current(directory);
      mark.raise(rocks.getLatestSequenceNumber(), manifest.number(), manifest.length());
      mark.sync();
      return new Opened(rocks, mark, manifest);
    } catch (RocksDBException | IOException | RuntimeException e) {
      if (rocks != null) {
        rocks.close();
      }
      if (mark != null) {
        mark.close();
      }
      throw refused(directory, e);
    }
  }

  /** Opens a database for reading, ignoring a torn tail. Takes ownership of the options. */
  static Database openReadOnly(Path directory, DatabaseOptions options) {
    try {
      options.options.setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery);
      RocksDB rocks = RocksDB.openReadOnly(options.options, directory.toString());
      return new Database(directory, options, new Opened(rocks, null, null));
    } catch (RocksDBException e) {
      options.close();
      throw refused(directory, e);
    }
  }

  /** Checks the files on disk, and cuts off writes that a crash left incomplete. */
  private static void prepare(Path directory, AcknowledgedMark mark) throws IOException {
    Manifest manifest = Manifest.current(directory);
    manifest.check(directory, mark.fileNumber(), mark.fileLength());
    WriteAheadLog log = WriteAheadLog.read(directory, manifest.oldestLog());
    WriteAheadLog.Damage damage = log.damage();
    if (damage != null && !damage.inLastFile()) {
      throw new StorageRefusedException(
          "database "
              + directory
              + ": the log "
              + damage.file().getFileName()
              + " is damaged at byte "
              + damage.offset()
              + " but continues after it; it must be intact, because these writes were synced");
    }
    if (log.lastSequence() > 0) {
      checkReached(directory, log.lastSequence(), mark);
    }
    if (damage != null) {
      LOG.info(
          "{}: cutting off the unfinished end of {} at byte {}",
          directory,
          damage.file().getFileName(),
          damage.offset());
      damage.cutOff();
    }
  }

  private static void checkReached(Path directory, long sequence, AcknowledgedMark mark) {
    if (sequence < mark.sequence()) {
      throw new StorageRefusedException(
          "database "
              + directory
              + " has lost acknowledged writes: it holds "
              + sequence
              + " changes, expected at least "
              + mark.sequence());
    }
  }

  private static StorageRefusedException refused(Path directory, Exception e) {
    if (e instanceof StorageRefusedException refused) {
      return refused;
    }
    return new StorageRefusedException(
        "database " + directory + " can't be opened: " + e.getMessage(), e);
  }

  /** The value of a key, null if there is none. */
  public byte[] get(byte[] key) {
    return call("read", () -> opened.rocks.get(key));
  }

  /** All keys in {@code [from, to)}. */
  record KeyRange(byte[] from, byte[] to) {}

  /** Makes the changes atomically, in this order. They are durable after {@link #sync}. */
  public void write(List<Change> changes) {
    write(Optional.empty(), changes);
  }

  /**
   * Deletes a range and then makes the changes, atomically.
   *
   * @param deleted costs the same whatever its size; its disk space is freed in the background once
   *     the deletion is durable
   */
  void write(Optional<KeyRange> deleted, List<Change> changes) {
    if (changes.isEmpty() && deleted.isEmpty()) {
      return;
    }
    attempt(
        () -> {
          try (WriteBatch batch = new WriteBatch(size(changes))) {
            if (deleted.isPresent()) {
              batch.deleteRange(deleted.get().from(), deleted.get().to());
            }
            for (Change change : inKeyOrder(changes)) {
              if (change.value() == null) {
                batch.delete(change.key());
              } else {
                batch.put(change.key(), change.value());
              }
            }
            opened.rocks.write(unsynced, batch);
          }
          deleted.ifPresent(reclaimer::deleted);
        });
  }

  /** Deletes the files that hold only keys of this range, whose deletion is durable. */
  private void dropFiles(KeyRange range) {
    use.readLock().lock();
    try {
      if (!closed) {
        opened.rocks.deleteFilesInRanges(
            opened.rocks.getDefaultColumnFamily(), List.of(range.from(), range.to()), false);
      }
    } catch (RocksDBException e) {
      throw new StorageFailure("can't drop files of " + directory, e);
    } finally {
      use.readLock().unlock();
    }
  }

  /**
   * Merges all tables into the last level, in the background, which removes deleted records. Data
   * that isn't in a table yet isn't affected.
   */
  void merge() {
    reclaimer.merge();
  }

  /**
   * Merges one table of the highest level that isn't empty, or all tables of level 0, since those
   * overlap.
   */
  private boolean mergeSome() {
    use.readLock().lock();
    try {
      return !closed && TableMerge.next(opened.rocks).map(this::carryOut).orElse(false);
    } finally {
      use.readLock().unlock();
    }
  }

  private boolean carryOut(TableMerge merge) {
    try {
      return merge.carryOut(opened.rocks, options.tableBytes());
    } catch (RocksDBException e) {
      throw new StorageFailure("can't merge tables of " + directory, e);
    }
  }

  /** RocksDB inserts keys faster in sorted order. Changes to the same key keep their order. */
  private static List<Change> inKeyOrder(List<Change> changes) {
    List<Change> sorted = new ArrayList<>(changes);
    sorted.sort((one, other) -> Arrays.compareUnsigned(one.key(), other.key()));
    return sorted;
  }

  private static int size(List<Change> changes) {
    long size = 16;
    for (Change change : changes) {
      size += 16 + change.key().length + (change.value() == null ? 0 : change.value().length);
    }
    return (int) Math.min(size, Integer.MAX_VALUE);
  }

  /** On return all writes are durable, and acknowledged. */
  void sync() {
    attempt(
        () -> {
          opened.rocks.syncWal();
          Manifest manifest = opened.manifest;
          opened.mark.raise(
              opened.rocks.getLatestSequenceNumber(), manifest.number(), manifest.length());
          reclaimer.synced();
        });
  }

  /**
   * Makes all writes durable, starts a new log file for the next ones, and flushes the old one's
   * contents to a table in the background.
   */
  void roll() {
    sync();
    attempt(
        () -> {
          try (FlushOptions flush = new FlushOptions().setWaitForFlush(false)) {
            opened.rocks.flush(flush);
          }
        });
  }

  /**
   * Pins the files that contain all writes so far, until the result is closed. Must be called by
   * the writing thread, but writes nothing.
   */
  PinnedFiles pin() {
    return call(
        "pin",
        () -> {
          RocksDB rocks = opened.rocks;
          rocks.disableFileDeletions();
          try {
            RocksDB.LiveFiles live = rocks.getLiveFiles(false);
            return PinnedFiles.of(
                directory, live, rocks.getLatestSequenceNumber(), this::deleteFilesAgain);
          } catch (RocksDBException | RuntimeException e) {
            rocks.enableFileDeletions();
            throw e;
          }
        });
  }

  private void deleteFilesAgain() {
    use.readLock().lock();
    try {
      if (!closed) {
        opened.rocks.enableFileDeletions();
      }
    } catch (RocksDBException e) {
      throw new StorageFailure("can't release the files of " + directory, e);
    } finally {
      use.readLock().unlock();
    }
  }

  /** A cursor over {@code [from, to)} on the database as it is now. */
  public Cursor scan(byte[] from, byte[] to) {
    return scan(null, from, to);
  }

  private Cursor scan(org.rocksdb.Snapshot at, byte[] from, byte[] to) {
    return call(
        "read",
        () -> {
          RocksCursor cursor = new RocksCursor(at, from, to);
          cursors.add(cursor);
          return cursor;
        });
  }

  Snapshot snapshot() {
    org.rocksdb.Snapshot at = call("read", opened.rocks::getSnapshot);
    snapshots.add(at);
    return new Snapshot() {
      @Override
      public byte[] get(byte[] key) {
        try (ReadOptions read = new ReadOptions().setSnapshot(at)) {
          return call("read", () -> opened.rocks.get(read, key));
        }
      }

      @Override
      public Cursor scan(byte[] from, byte[] to) {
        return Database.this.scan(at, from, to);
      }

      @Override
      public void close() {
        use.readLock().lock();
        try {
          if (snapshots.remove(at)) {
            opened.rocks.releaseSnapshot(at);
          }
        } finally {
          use.readLock().unlock();
        }
      }
    };
  }

  private interface Call<T> {
    T run() throws RocksDBException;
  }

  private interface Write {
    void run() throws RocksDBException;
  }

  private <T> T call(String action, Call<T> call) {
    use.readLock().lock();
    try {
      if (closed) {
        throw new StorageFailure("can't " + action + " " + directory + ": it is closed", null);
      }
      return call.run();
    } catch (RocksDBException e) {
      throw TransientStorageFailure.or(
          "can't " + action + " " + directory + ": " + e.getMessage(), e);
    } finally {
      use.readLock().unlock();
    }
  }

  /**
   * Whether a write failed because a file could not be opened. Must be called by the writing
   * thread.
   *
   * @throws StorageFailure if a write failed for another reason, which is permanent
   */
  boolean hasFailed() {
    if (failure != null && !(failure instanceof TransientStorageFailure)) {
      throw new StorageFailure("can't write " + directory + ": a write failed before", failure);
    }
    return failure != null;
  }

  /** Writes, unless an earlier write failed. */
  private void attempt(Write write) {
    if (hasFailed()) {
      throw new TransientStorageFailure(
          "can't write " + directory + " before it is reopened", failure);
    }
    try {
      call(
          "write",
          () -> {
            write.run();
            return null;
          });
    } catch (StorageFailure | TransientStorageFailure e) {
      failure = e;
      throw e;
    }
  }

  /**
   * Makes all writes durable, unless one failed, and closes everything, including open cursors.
   * Later calls fail. Other threads may still read, but not write.
   */
  @Override
  public void close() {
    if (closed) {
      return;
    }
    try {
      if (failure == null && opened.mark != null) {
        sync();
        opened.mark.sync();
      }
    } finally {
      release();
    }
  }

  private void release() {
    reclaimer.close();
    use.writeLock().lock();
    try {
      closed = true;
      cursors.forEach(RocksCursor::free);
      cursors.clear();
      snapshots.forEach(opened.rocks::releaseSnapshot);
      snapshots.clear();
      opened.close();
      unsynced.close();
      options.close();
    } finally {
      use.writeLock().unlock();
    }
  }

  /**
   * Adds checks that RocksDB lacks: its iterators crash the process when they are used without an
   * entry.
   */
  private final class RocksCursor implements Cursor {
    private final Slice upper;
    private final ReadOptions read;
    private final RocksIterator iterator;
    private byte[] from;
    private boolean standing;

    RocksCursor(org.rocksdb.Snapshot at, byte[] from, byte[] to) {
      this.from = from.clone();
      upper = new Slice(to);
      read = new ReadOptions().setSnapshot(at).setIterateUpperBound(upper);
      iterator = opened.rocks.newIterator(read);
    }

    @Override
    public boolean next() {
      return call("read", this::move);
    }

    private boolean move() throws RocksDBException {
      requireOpen();
      if (from != null) {
        iterator.seek(from);
        from = null;
      } else if (standing) {
        iterator.next();
      }
      standing = iterator.isValid();
      iterator.status();
      return standing;
    }

    @Override
    public void seek(byte[] key) {
      from = key.clone();
      standing = false;
    }

    @Override
    public byte[] key() {
      return call("read", () -> entry().key());
    }

    @Override
    public byte[] value() {
      return call("read", () -> entry().value());
    }

    private RocksIterator entry() {
      requireOpen();
      if (!standing) {
        throw new IllegalStateException("the cursor has no current entry");
      }
      return iterator;
    }

    private void requireOpen() {
      if (!iterator.isOwningHandle()) {
        throw new IllegalStateException("the cursor is closed");
      }
    }

    @Override
    public void close() {
      use.readLock().lock();
      try {
        if (cursors.remove(this)) {
          free();
        }
      } finally {
        use.readLock().unlock();
      }
    }

    private void free() {
      iterator.close();
      read.close();
      upper.close();
    }
  }
}
