package synod.storage.rocksdb;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.storage.file.DescriptorBudget;
import synod.storage.file.DirectoryLock;
import synod.storage.file.StorageFailure;
import synod.storage.task.TaskFailures;
import synod.store.backend.OrderedStore;

/**
 * The learner's state, in a RocksDB database without a write-ahead log. A crash loses the commits
 * since the last completed flush; the learner applies those entries again.
 *
 * <p>Invariant: the files always hold the state as of a complete commit. Only a flush writes
 * changes to files, and a flush is atomic across column families. RocksDB never starts a flush by
 * itself, and this class starts one only between commits.
 *
 * <p>Small commits wait in a {@link WriteQueue}. Invariant: the queue is empty when a flush starts,
 * so a flush covers every earlier commit, and no reader writes to the database meanwhile.
 *
 * <p>Not thread-safe, except that any thread may read a snapshot or close the storage. Changes and
 * flushes are mutually exclusive, so no change can be staged between the check for an incomplete
 * commit and the start of a flush.
 */
public final class StateStorage implements OrderedStore, AutoCloseable {
  /** The name of the directory, within the data directory, that holds the state. */
  public static final String DIRECTORY = "state";

  /** The size of unflushed changes that triggers a flush. It bounds memory use and replay time. */
  public static final long WRITE_BYTES = 16 << 20;

  /**
   * The age of the oldest unflushed change that triggers a flush. The log makes changes durable,
   * but the disk space of deleted data can be freed only after a flush. Each flush writes new
   * files, which must be merged later.
   */
  static final Duration WRITE_AGE = Duration.ofMinutes(1);

  /** How long a flush that is due only to its age waits for {@link #beforeFlush}. */
  private static final long POSTPONE_AFTER_MILLIS = 100;

  /**
   * Bytes added to the size of each change, since small changes take longer per byte to replay than
   * large ones.
   */
  private static final int OVERHEAD = 128;

  /** The maximum size of the commits that wait in the queue. */
  static final long MAX_QUEUED_BYTES = 1 << 20;

  private final Database database;
  private final WriteQueue queue;

  /**
   * The lock on the data directory if this is a stopped node's state; otherwise null. The lock is
   * released when this storage is closed.
   */
  private final @Nullable DirectoryLock lock;

  private final LongSupplier nanoTime;

  private Supplier<CompletableFuture<?>> beforeFlush =
      () -> CompletableFuture.completedFuture(true);

  private long unflushedBytes;

  /** When the oldest unflushed change was made, if there is one. */
  private long unflushedSince;

  /** Whether a commit has been started but not completed. */
  private boolean staged;

  StateStorage(Database database, @Nullable DirectoryLock lock, LongSupplier nanoTime) {
    this.database = database;
    this.queue = new WriteQueue(database);
    this.lock = lock;
    this.nanoTime = nanoTime;
  }

  /** Opens a state, or creates it if the directory has none. */
  public static StateStorage open(Path directory) {
    Database.createIfMissing(directory);
    return openExisting(
        directory,
        DescriptorBudget.ofProcess(100),
        SpaceReserve.NONE,
        reason -> {},
        new TaskFailures());
  }

  /**
   * Opens a state, and refuses a missing one.
   *
   * @param onDamage called, on any thread, if a read or a compaction finds a corrupt or missing
   *     file
   */
  public static StateStorage openExisting(
      Path directory,
      DescriptorBudget descriptors,
      SpaceReserve reserve,
      Consumer<String> onDamage,
      TaskFailures failures) {
    DatabaseOptions options =
        DatabaseOptions.withCompaction(descriptors.stateFiles(), reserve, onDamage);
    return new StateStorage(Database.open(directory, options, failures), null, System::nanoTime);
  }

  /** Opens a state without compaction, so that its existing files do not change. */
  public static StateStorage openBriefly(Path directory) {
    DatabaseOptions options = DatabaseOptions.withoutCompaction(reason -> {});
    return new StateStorage(
        Database.open(directory, options, new TaskFailures()), null, System::nanoTime);
  }

  /**
   * Whether a state has been opened since its creation, which {@link #openReadOnly} requires.
   * Checks the files that can be checked without RocksDB's library, and changes nothing.
   *
   * @throws synod.storage.file.StorageRefusedException if the state is missing or damaged
   */
  public static boolean hasBeenOpened(Path directory) {
    return Database.hasBeenOpened(directory);
  }

  /**
   * Opens the state for reading only: no file changes, and a commit fails. Takes over the lock, if
   * there is one.
   */
  public static StateStorage openReadOnly(Path directory, @Nullable DirectoryLock lock) {
    return new StateStorage(Database.openReadOnly(directory), lock, System::nanoTime);
  }

  /** Sets an action that runs before each flush. The flush starts when its future has completed. */
  public synchronized void beforeFlush(Supplier<CompletableFuture<?>> action) {
    beforeFlush = action;
  }

  /**
   * Verifies the checksums of all blocks in all tables. Blocks.
   *
   * @throws StorageFailure if a block is corrupt
   */
  public void verifyTables() {
    database.verifyTables();
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    queue.drain();
    return database.get(key);
  }

  @Override
  public Cursor scan(byte[] from, byte[] to) {
    queue.drain();
    return database.scan(from, to);
  }

  @Override
  public Snapshot snapshot() {
    requireCommitted();
    return queue.snapshot();
  }

  @Override
  public synchronized void stage(List<Change> changes) {
    staged = true;
    enqueue(changes);
    queue.drain();
  }

  private void enqueue(List<Change> changes) {
    if (changes.isEmpty()) {
      return;
    }
    database.requireWritable();
    if (unflushedBytes == 0) {
      unflushedSince = nanoTime.getAsLong();
    }
    long bytes = 0;
    for (Change change : changes) {
      int value = change.value() == null ? 0 : change.value().length;
      bytes += OVERHEAD + change.key().length + value;
    }
    unflushedBytes += bytes;
    queue.add(changes, bytes);
  }

  @Override
  public synchronized void commit(List<Change> changes) {
    boolean writesNow = staged || isBacklogged();
    staged = true;
    enqueue(changes);
    if (writesNow || queue.bytes() > MAX_QUEUED_BYTES) {
      queue.drain();
    }
    staged = false;
  }

  @Override
  public boolean isBacklogged() {
    // The last quarter leaves room for a small commit.
    return queue.bytes() > MAX_QUEUED_BYTES * 3 / 4;
  }

  /**
   * Whether a commit was left incomplete, or a write failed for lack of file descriptors or disk
   * space. Closing and reopening the state then recovers it as after a crash.
   *
   * @throws StorageFailure if a write failed for another reason, which is permanent
   */
  public boolean mustBeReopened() {
    return database.hasFailed() || staged;
  }

  @Override
  public boolean wantsWrite() {
    return unflushedBytes >= WRITE_BYTES
        || (unflushedBytes > 0 && nanoTime.getAsLong() - unflushedSince >= WRITE_AGE.toNanos());
  }

  /**
   * Starts a flush. If the log's disk hangs, a small flush is postponed by {@link #WRITE_AGE}, so
   * that the learner goes on serving from memory.
   */
  @Override
  public synchronized void write() {
    if (unflushedBytes >= WRITE_BYTES) {
      startFlush(null);
    } else if (isReadySoon()) {
      startFlushNow(null);
    } else {
      unflushedSince = nanoTime.getAsLong();
    }
  }

  private boolean isReadySoon() {
    try {
      beforeFlush.get().get(POSTPONE_AFTER_MILLIS, TimeUnit.MILLISECONDS);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } catch (TimeoutException | ExecutionException e) {
      return false;
    }
  }

  @Override
  public synchronized void flush() {
    startFlush(null);
    database.awaitFlush();
  }

  /**
   * Like {@link #write}, and then frees the disk space of deleted data in the background, by
   * merging all tables into the last level.
   *
   * @param done completes when that work has ended, or fails with its error
   */
  public void dropDeleted(CompletableFuture<Void> done) {
    startFlush(done);
  }

  private synchronized void startFlush(@Nullable CompletableFuture<Void> merged) {
    beforeFlush.get().join();
    startFlushNow(merged);
  }

  private void startFlushNow(@Nullable CompletableFuture<Void> merged) {
    requireCommitted();
    queue.drain();
    database.startFlush(merged);
    unflushedBytes = 0;
  }

  private void requireCommitted() {
    if (staged && !database.hasFailed()) {
      throw new IllegalStateException("a commit is incomplete");
    }
  }

  /**
   * Like {@link #write}, but for {@link synod.storage.snapshot.Checkpoints#create}.
   *
   * @return a task that any thread may run. The task blocks until all commits before this call are
   *     durable, and then pins the state's files, which may include later commits. It throws {@link
   *     StorageFailure} if the state has been closed.
   */
  public Supplier<PinnedFiles> pin() {
    startFlush(null);
    return database.pin();
  }

  /**
   * Closes the storage. On return every commit is durable, unless a write failed or a commit is
   * incomplete.
   */
  @Override
  public synchronized void close() {
    try (lock;
        database) {
      if (database.isWritable() && !staged) {
        flush();
      }
    }
  }
}
