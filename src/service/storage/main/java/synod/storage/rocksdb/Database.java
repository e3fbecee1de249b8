package synod.storage.rocksdb;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import synod.platform.concurrent.Causes;
import synod.storage.file.AcknowledgedMark;
import synod.storage.file.StartupCleanup;
import synod.storage.file.StorageFailure;
import synod.storage.file.StorageRefusedException;
import synod.storage.file.TransientStorageFailure;
import synod.storage.task.TaskFailures;
import synod.store.backend.OrderedStore.Change;
import synod.store.backend.OrderedStore.Snapshot;
import synod.store.backend.StoreReader.Cursor;

/**
 * One RocksDB database without a write-ahead log. Writes stay in memory until the owner flushes
 * them. The database opens only if it contains everything that was flushed, and accepts no writes
 * after one has failed.
 *
 * <p>Writes and flushes must not overlap; any thread may read a snapshot. RocksDB's exceptions are
 * converted to {@link StorageFailure} or {@link TransientStorageFailure}.
 */
final class Database implements AutoCloseable {
  private final DatabaseHandle handle;

  /**
   * Performs the flushes. This field and {@link #reclaimer} are null if the database is read-only.
   */
  private final @Nullable Flushes flushes;

  private final @Nullable SpaceReclaimer reclaimer;

  private UnflushedValues unflushed = new UnflushedValues();

  /** Why the last write failed; null if it didn't. */
  private volatile @Nullable RuntimeException failure;

  private Database(
      DatabaseHandle handle, @Nullable Flushes flushes, @Nullable SpaceReclaimer reclaimer) {
    this.handle = handle;
    this.flushes = flushes;
    this.reclaimer = reclaimer;
  }

  static void createIfMissing(Path directory) {
    try {
      AcknowledgedMark.createIfMissing(directory);
    } catch (IOException e) {
      throw refused(directory, e);
    }
  }

  /**
   * @param options closed with the database, or if it cannot be opened
   * @param failures records the results of background merges
   * @throws StorageRefusedException if it is missing, corrupt or has lost flushed writes
   */
  static Database open(Path directory, DatabaseOptions options, TaskFailures failures) {
    AcknowledgedMark mark = null;
    DatabaseHandle handle = null;
    try {
      mark = AcknowledgedMark.open(directory);
      boolean isNew = !checkManifest(directory, mark);
      options.database.setCreateIfMissing(isNew).setCreateMissingColumnFamilies(isNew);
      handle = new DatabaseHandle(directory, options, false);
      // Compaction starts when the database is opened, and could delete a file that was just
      // listed.
      handle.rocks.disableFileDeletions();
      requireAllData(handle, mark);
      handle.rocks.enableFileDeletions();
      Flushes flushes = new Flushes(handle, mark);
      SpaceReclaimer reclaimer = new SpaceReclaimer(handle, flushes, failures);
      // An earlier run may have left work undone, and an idle store does not flush.
      reclaimer.afterFlush(0, null, false);
      return new Database(handle, flushes, reclaimer);
    } catch (RocksDBException | IOException | RuntimeException e) {
      StartupCleanup.close(e, handle, options, mark);
      throw refused(directory, e);
    }
  }

  /** Makes the same checks as {@link #open}, but changes no file. */
  static Database openReadOnly(Path directory) {
    DatabaseOptions options = DatabaseOptions.withoutCompaction(reason -> {});
    DatabaseHandle handle = null;
    try (AcknowledgedMark mark = AcknowledgedMark.open(directory)) {
      checkManifest(directory, mark);
      handle = new DatabaseHandle(directory, options, true);
      requireAllData(handle, mark);
      return new Database(handle, null, null);
    } catch (RocksDBException | IOException | RuntimeException e) {
      StartupCleanup.close(e, handle, options);
      throw refused(directory, e);
    }
  }

  static boolean hasBeenOpened(Path directory) {
    try (AcknowledgedMark mark = AcknowledgedMark.open(directory)) {
      return checkManifest(directory, mark);
    } catch (IOException e) {
      throw refused(directory, e);
    }
  }

  /** Returns false if the mark records no manifest, because the database has never been open. */
  private static boolean checkManifest(Path directory, AcknowledgedMark mark) throws IOException {
    if (mark.fileNumber() == 0) {
      return false;
    }
    Manifest.current(directory).check(directory, mark.fileNumber(), mark.extent());
    return true;
  }

  private static void requireAllData(DatabaseHandle handle, AcknowledgedMark mark) {
    long changes = handle.rocks.getLatestSequenceNumber();
    if (changes < mark.sequence()) {
      throw StorageRefusedException.damage(
          "database "
              + handle.directory
              + " has lost acknowledged writes: it holds "
              + changes
              + " changes, expected at least "
              + mark.sequence());
    }
    // RocksDB checks the tables, but would not notice a missing blob file until it reads a value.
    for (Path file : LiveFiles.of(handle).data()) {
      if (!Files.exists(file)) {
        throw StorageRefusedException.damage(
            "database " + handle.directory + " has lost the file " + file.getFileName());
      }
    }
  }

  private static StorageRefusedException refused(Path directory, Exception e) {
    if (e instanceof StorageRefusedException refused) {
      return refused;
    }
    String message = "database " + directory + " cannot be opened: " + Causes.message(e);
    return StorageFailure.isDamage(e)
        ? StorageRefusedException.damage(message, e)
        : new StorageRefusedException(message, e);
  }

  void verifyTables() {
    handle.run("verify", handle.rocks::verifyChecksum);
  }

  byte @Nullable [] get(byte[] key) {
    return handle.call("read", () -> handle.rocks.get(handle.familyOf(key), key));
  }

  Cursor scan(byte[] from, byte[] to) {
    return handle.acquire(() -> new RocksCursor(handle, null, from, to));
  }

  Snapshot snapshot() {
    return handle.acquire(() -> new RocksSnapshot(handle));
  }

  /** Applies the changes in memory, in the given order. Never waits for the disk. */
  void write(List<Change> changes) {
    if (!changes.isEmpty()) {
      attempt(() -> handle.run("write", () -> writeBatch(changes)));
    }
  }

  private void writeBatch(List<Change> changes) throws RocksDBException {
    try (WriteBatch batch = new WriteBatch(size(changes))) {
      List<Change> sorted = inKeyOrder(changes);
      for (int i = 0; i < sorted.size(); i++) {
        byte[] key = sorted.get(i).key();
        byte[] value = sorted.get(i).value();
        if (i + 1 < sorted.size() && Arrays.equals(key, sorted.get(i + 1).key())) {
          continue; // only a key's last change can ever be read
        }
        if (value == null) {
          batch.delete(handle.familyOf(key), key);
        } else {
          batch.put(handle.familyOf(key), key, value);
        }
        if (DatabaseHandle.isValue(key)) {
          unflushed.add(value);
        }
      }
      handle.rocks.write(handle.options.write, batch);
    }
  }

  /**
   * Sorts the changes, because RocksDB inserts keys faster in order. Changes to the same key keep
   * their order. Each key space is sorted separately: most are in order already, and then take
   * linear time.
   */
  private static List<Change> inKeyOrder(List<Change> changes) {
    Map<Integer, List<Change>> spaces = new TreeMap<>();
    for (Change change : changes) {
      int space = change.key().length == 0 ? -1 : Byte.toUnsignedInt(change.key()[0]);
      spaces.computeIfAbsent(space, unused -> new ArrayList<>()).add(change);
    }
    List<Change> sorted = new ArrayList<>(changes.size());
    for (List<Change> space : spaces.values()) {
      space.sort((one, other) -> Arrays.compareUnsigned(one.key(), other.key()));
      sorted.addAll(space);
    }
    return sorted;
  }

  private static int size(List<Change> changes) {
    long size = 16;
    for (Change change : changes) {
      size += 16 + change.key().length + (change.value() == null ? 0 : change.value().length);
    }
    return (int) Math.min(size, Integer.MAX_VALUE);
  }

  /**
   * Starts flushing all writes so far. Blocks while the previous flush runs or compaction lags.
   *
   * @param merged if not null, all tables are merged afterwards, in the background, and this future
   *     receives the outcome
   */
  void startFlush(@Nullable CompletableFuture<Void> merged) {
    attempt(
        () -> {
          flushes().awaitStarted();
          flushes().awaitCompaction();
          requireNonNull(reclaimer).beforeFlush(unflushed);
          reclaimer.afterFlush(flushes().start(), merged, unflushed.hasDeletes());
          unflushed = new UnflushedValues();
        });
  }

  /** Blocks until the latest flush has ended. */
  void awaitFlush() {
    attempt(() -> flushes().awaitStarted());
  }

  /**
   * Returns a task that waits for the latest flush and then pins the database's files. Any thread
   * may run the task.
   */
  Supplier<PinnedFiles> pin() {
    long sequence = handle.call("read", handle.rocks::getLatestSequenceNumber);
    return () -> {
      if (!flushes().await(sequence)) {
        throw flushes().failed();
      }
      return new PinnedFiles(handle, sequence);
    };
  }

  /**
   * Whether a write failed because a file could not be opened or the disk is full. The database
   * must then be reopened.
   *
   * @throws StorageFailure if a write failed for another reason, which is permanent
   */
  boolean hasFailed() {
    if (failure != null && !(failure instanceof TransientStorageFailure)) {
      throw new StorageFailure(
          "cannot write " + handle.directory + ": a write failed before", failure);
    }
    return failure != null;
  }

  /** Whether the database is open for writing and no write has failed. */
  boolean isWritable() {
    return flushes != null && failure == null && !handle.isClosed();
  }

  /** Throws the exception with which a write would fail at once. Does not block. */
  void requireWritable() {
    if (handle.isClosed()) {
      throw new StorageFailure("cannot write " + handle.directory + ": it is closed", null);
    }
    if (flushes == null) {
      throw new StorageFailure("cannot write " + handle.directory + ": it is read-only", null);
    }

    if (hasFailed()) {
      throw new TransientStorageFailure(
          "cannot write " + handle.directory + " before it is reopened", failure);
    }
  }

  /** Must be called only if the database is not read-only. */
  private Flushes flushes() {
    return requireNonNull(flushes);
  }

  /** Runs a write operation, unless an earlier write failed. */
  private void attempt(Runnable write) {
    requireWritable();
    try {
      write.run();
    } catch (StorageFailure | TransientStorageFailure e) {
      failure = e;
      throw e;
    }
  }

  /** Discards unflushed writes, and closes all cursors and snapshots. Later calls fail. */
  @Override
  public void close() {
    if (handle.isClosed()) {
      return;
    }
    if (flushes == null || reclaimer == null) {
      handle.close();
    } else {
      reclaimer.close();
      handle.close();
      flushes.close(failure == null);
    }
  }
}
