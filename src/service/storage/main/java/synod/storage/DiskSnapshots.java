package synod.storage;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import synod.logging.Log;
import synod.paxos.Snapshot;
import synod.platform.concurrent.Causes;
import synod.storage.file.StorageFailure;
import synod.storage.file.TransientStorageFailure;
import synod.storage.rocksdb.PinnedFiles;
import synod.storage.snapshot.Checkpoints;
import synod.storage.snapshot.IncomingSnapshot;
import synod.storage.snapshot.SnapshotException;
import synod.storage.snapshot.SnapshotStore;

/** The snapshots in a node's data directory. */
final class DiskSnapshots implements SnapshotStore, AutoCloseable {
  private static final Log LOG = Log.of(DiskSnapshots.class);

  /** Access to the learner's state, which is replaced when a snapshot is installed. */
  interface State {
    /** Returns a task that waits until earlier commits are durable, and then pins their files. */
    Supplier<PinnedFiles> pin();

    /** Frees the disk space of deleted data, in the background. */
    void dropDeleted(CompletableFuture<Void> done);

    /** The last slot applied. */
    long applied();

    /** Records that the state durably holds a slot. Any thread may call this. */
    void isDurableUpTo(long slot);

    /** Closes the state, runs a task, and then opens whichever state is on disk. */
    void replace(Runnable meanwhile);
  }

  private final State state;
  private final Checkpoints checkpoints;
  private final long afterBytes;

  /** Limits the write rate of fetched snapshots. Used by the worker thread only. */
  private final RateLimiter rate;

  /** The snapshot being fetched. It is not thread-safe, so access is synchronized on the object. */
  private final IncomingSnapshot incoming;

  private final ExecutorService worker;
  private final Consumer<String> onDamage;

  /** The checkpoints that are waiting to be verified. */
  private final Set<Snapshot> toVerify = ConcurrentHashMap.newKeySet();

  /**
   * The applied slot from which a download may be obsolete. It starts at 0, because an earlier
   * process may have left a download.
   */
  private final AtomicLong obsoleteFrom = new AtomicLong();

  private long sinceTaken;
  private volatile boolean taking;

  /**
   * @param afterBytes the number of log bytes applied since the last snapshot at which the next one
   *     is due
   * @param rate limits how fast parts of a fetched snapshot are written; the learner requests more
   *     only after they have been written
   * @param onDamage called on the worker thread if this node's state or checkpoint is damaged
   */
  DiskSnapshots(
      String node,
      State state,
      Checkpoints checkpoints,
      IncomingSnapshot incoming,
      long afterBytes,
      RateLimiter rate,
      Consumer<String> onDamage) {
    this.onDamage = onDamage;
    this.state = state;
    this.checkpoints = checkpoints;
    this.incoming = incoming;
    this.afterBytes = afterBytes;
    this.rate = rate;
    this.worker =
        Executors.newSingleThreadExecutor(
            task -> {
              Thread thread = new Thread(task, "snapshots-" + node);
              thread.setDaemon(true);
              return thread;
            });
  }

  /**
   * Must be called once the state is open. The number of bytes applied since the newest snapshot is
   * unknown after a restart. Starting from 0 each time could postpone the next snapshot forever.
   */
  void resume() {
    long newest = checkpoints.newest().map(Snapshot::slot).orElse(0L);
    sinceTaken = state.applied() > newest ? afterBytes : 0;
  }

  @Override
  public void countApplied(long bytes) {
    sinceTaken += bytes;
  }

  @Override
  public boolean isDue() {
    return sinceTaken >= afterBytes && !taking;
  }

  @Override
  public void take(Consumer<Snapshot> onTaken, Consumer<String> onFailed) {
    sinceTaken = 0;
    Supplier<PinnedFiles> pinned = state.pin();
    taking = true;
    worker.execute(
        () ->
            attempt(
                () -> {
                  try {
                    Snapshot taken = checkpoints.create(pinned.get());
                    state.isDurableUpTo(taken.slot());
                    onTaken.accept(taken);
                  } catch (SnapshotException e) {
                    reportIfDamage(e);
                    throw e;
                  } finally {
                    taking = false;
                  }
                },
                onFailed));
  }

  /** See {@link Checkpoints#releaseReplacedFiles}. Any thread may call this. Blocks. */
  void releaseFiles(PinnedFiles current, Consumer<String> onFailed) {
    try (current) {
      CompletableFuture.runAsync(() -> attempt(() -> release(current), onFailed), worker).join();
    } catch (RejectedExecutionException closed) {
      // The storage is being closed, which also ends the merge that asked for the files.
    }
  }

  private void release(PinnedFiles current) {
    try {
      checkpoints.releaseReplacedFiles(current);
    } catch (SnapshotException e) {
      reportIfDamage(e);
      throw e;
    }
  }

  void retryCleanup() {
    worker.execute(checkpoints::retryCleanup);
  }

  @Override
  public boolean isTaking() {
    return taking;
  }

  @Override
  public void dropDeleted(CompletableFuture<Void> done) {
    state.dropDeleted(done);
  }

  @Override
  public long oldestSlot() {
    return checkpoints.oldest().map(Snapshot::slot).orElse(0L);
  }

  @Override
  public Optional<Snapshot> newest() {
    return checkpoints.newest();
  }

  /**
   * {@inheritDoc}
   *
   * <p>The receiver verifies a snapshot but does not report the result, so this node also verifies
   * each checkpoint that it has sent to the end, or failed to send. Verifying every checkpoint when
   * it is taken would read the whole state far more often.
   */
  @Override
  public Optional<byte[]> read(Snapshot snapshot, long offset, int length) {
    Optional<byte[]> part = Optional.empty();
    try {
      part = checkpoints.read(snapshot, offset, length);
    } catch (SnapshotException e) {
      LOG.warn("{}; the node that fetches this snapshot needs another one", e.getMessage());
    }
    if ((part.isEmpty() || offset + length >= snapshot.bytes()) && toVerify.add(snapshot)) {
      worker.execute(() -> verifyCheckpoint(snapshot));
    }
    return part;
  }

  private void verifyCheckpoint(Snapshot snapshot) {
    toVerify.remove(snapshot);
    try {
      checkpoints.verify(snapshot);
    } catch (SnapshotException e) {
      LOG.warn("{}", e.getMessage());
      reportIfDamage(e);
    }
  }

  private void reportIfDamage(SnapshotException failure) {
    if (StorageFailure.isDamage(failure)) {
      onDamage.accept(Causes.message(failure));
    }
  }

  @Override
  public long writtenBytes(Snapshot snapshot) {
    synchronized (incoming) {
      try {
        return incoming.writtenBytes(snapshot);
      } catch (SnapshotException e) {
        LOG.warn("{}; it is fetched from its beginning", e.getMessage());
        return 0;
      }
    }
  }

  @Override
  public void write(
      Snapshot snapshot,
      long offset,
      byte[] bytes,
      LongConsumer onWritten,
      Consumer<String> onFailed) {
    obsoleteFrom.accumulateAndGet(snapshot.slot(), Math::min);
    worker.execute(
        () ->
            attempt(
                () -> {
                  long writtenBytes;
                  synchronized (incoming) {
                    if (offset > incoming.writtenBytes(snapshot)) {
                      // The earlier parts were discarded after the current part was requested.
                      throw new SnapshotException(snapshot + " has to be fetched again");
                    }
                    writtenBytes = incoming.write(snapshot, offset, bytes);
                  }
                  LockSupport.parkNanos(rate.pause(bytes.length, System.nanoTime()));
                  onWritten.accept(writtenBytes);
                },
                onFailed));
  }

  @Override
  public void discardDownloadUpTo(long applied) {
    if (applied < obsoleteFrom.get()) {
      return;
    }
    obsoleteFrom.set(Long.MAX_VALUE);
    worker.execute(
        () ->
            attempt(
                () -> {
                  synchronized (incoming) {
                    incoming
                        .discardUpTo(applied)
                        .ifPresent(kept -> obsoleteFrom.accumulateAndGet(kept.slot(), Math::min));
                  }
                },
                problem -> LOG.warn("{}; the next start or download tries again", problem)));
  }

  @Override
  public void verify(Snapshot snapshot, Runnable onVerified, Consumer<String> onFailed) {
    worker.execute(
        () ->
            attempt(
                () -> {
                  synchronized (incoming) {
                    incoming.verify(snapshot);
                  }
                  onVerified.run();
                },
                onFailed));
  }

  private static void attempt(Runnable work, Consumer<String> onFailed) {
    try {
      work.run();
    } catch (SnapshotException | StorageFailure | TransientStorageFailure e) {
      onFailed.accept(e.getMessage());
    } catch (RuntimeException e) {
      LOG.error("a snapshot failed, and isn't used", e);
      onFailed.accept(String.valueOf(e));
    }
  }

  @Override
  public void install(Snapshot snapshot) {
    synchronized (incoming) {
      state.replace(() -> incoming.install(snapshot));
    }
    state.isDurableUpTo(snapshot.slot());
    sinceTaken = afterBytes;
  }

  /** Waits for the current task to end. Blocks. */
  @Override
  public void close() {
    worker.shutdown();
    try {
      if (!worker.awaitTermination(1, TimeUnit.MINUTES)) {
        LOG.warn("a snapshot is still being written; its unfinished files are left behind");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    synchronized (incoming) {
      incoming.close();
    }
  }
}
