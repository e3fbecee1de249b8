package synod.storage.rocksdb;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.storage.file.StorageFailure;
import synod.storage.file.TransientStorageFailure;
import synod.storage.rocksdb.Database.KeyRange;

/**
 * Deletes files that contain only deleted ranges, long before RocksDB would rewrite them, and
 * merges other files on request. It waits until the range deletion is durable, because deleted
 * files cannot be recovered. The work runs on a thread that exists only while it is needed.
 *
 * <p>Only the database's writing thread may call this class.
 */
final class SpaceReclaimer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SpaceReclaimer.class);

  private final Consumer<KeyRange> drop;
  private final BooleanSupplier mergeSome;
  private final AtomicBoolean merging = new AtomicBoolean();
  private final List<KeyRange> unsynced = new ArrayList<>();
  private final ThreadPoolExecutor thread =
      new ThreadPoolExecutor(1, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>());

  /**
   * @param drop may fail: then the space isn't freed until RocksDB rewrites the files
   * @param mergeSome rewrites a few files, and may fail too; false if there are no more
   */
  SpaceReclaimer(Consumer<KeyRange> drop, BooleanSupplier mergeSome) {
    this.drop = drop;
    this.mergeSome = mergeSome;
    thread.allowCoreThreadTimeOut(true);
  }

  /** A range was deleted by a write that isn't durable yet. */
  void deleted(KeyRange range) {
    unsynced.add(range);
  }

  /** All writes up to now are durable. */
  void synced() {
    for (KeyRange range : unsynced) {
      thread.execute(() -> reclaim(range));
    }
    unsynced.clear();
  }

  /** Merges files until none is left to merge, unless that is in progress already. */
  void merge() {
    if (merging.compareAndSet(false, true)) {
      thread.execute(this::mergeAll);
    }
  }

  private void mergeAll() {
    try {
      attempt(
          () -> {
            while (!thread.isShutdown() && mergeSome.getAsBoolean()) {
              // One at a time, so that closing waits for one merge at most.
            }
          });
    } finally {
      merging.set(false);
    }
  }

  private void reclaim(KeyRange range) {
    attempt(() -> drop.accept(range));
  }

  private static void attempt(Runnable work) {
    try {
      work.run();
    } catch (StorageFailure | TransientStorageFailure e) {
      LOG.warn("the disk space of deleted data isn't free yet", e);
    }
  }

  /** Drops tasks that haven't begun: RocksDB will free their space. */
  @Override
  public void close() {
    thread.shutdownNow();
  }
}
