package synod.storage.rocksdb;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.locks.LockSupport;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import synod.storage.file.AcknowledgedMark;
import synod.storage.file.TransientStorageFailure;

/**
 * Flushes a database's memtables to files, one flush at a time, and records in the {@link
 * AcknowledgedMark} what has become durable. Only the writing thread may start a flush; any thread
 * may wait for one.
 */
final class Flushes {
  private static final long POLL_NANOS = 1_000_000;

  /** Number of unmerged tables in a column family at which the writer waits for compaction. */
  private static final int MAX_LEVEL0_TABLES = 64;

  private final DatabaseHandle handle;
  private final AcknowledgedMark mark;

  /** The sequence number of the last write in the latest flush. */
  @GuardedBy("this")
  private long started;

  /** Invariant: all writes up to this sequence number are in files. */
  @GuardedBy("this")
  private long durable;

  /**
   * @param handle the handle of a database that has just been opened
   */
  Flushes(DatabaseHandle handle, AcknowledgedMark mark) {
    this.handle = handle;
    this.mark = mark;
    started = handle.rocks.getLatestSequenceNumber();
    acknowledge();
    mark.sync();
  }

  /**
   * Starts flushing all writes so far, once the previous flush has ended.
   *
   * @return the sequence number to {@link #await}
   */
  long start() {
    awaitStarted();
    synchronized (this) {
      try (FlushOptions options =
          new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true)) {
        handle.run("write", () -> handle.rocks.flush(options, handle.families));
      }
      started = handle.call("write", handle.rocks::getLatestSequenceNumber);
      return started;
    }
  }

  /**
   * Blocks until the latest flush has ended. May be called only by the writing thread, between
   * commits.
   *
   * <p>Fails after any background error, even one from which RocksDB has recovered: {@link #await}
   * cannot wait for a flush again until the database has been reopened.
   */
  void awaitStarted() {
    if (!await(started()) || handle.hasBackgroundError()) {
      // Run a blocking flush to make RocksDB report the error.
      try (FlushOptions options = new FlushOptions().setAllowWriteStall(true)) {
        handle.run("write", () -> handle.rocks.flush(options, handle.families));
      }
      throw failed();
    }
  }

  private synchronized long started() {
    return started;
  }

  /** Creates the exception for a failure whose cause appears only in RocksDB's info log. */
  TransientStorageFailure failed() {
    return new TransientStorageFailure(
        "cannot write " + handle.directory + ": a flush or compaction has failed; see the file LOG",
        null);
  }

  /**
   * Blocks until all writes up to {@code sequence} are durable; returns false if a flush failed.
   */
  boolean await(long sequence) {
    while (!isDurable(sequence)) {
      if (handle.hasBackgroundError()) {
        return false;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    return true;
  }

  private synchronized boolean isDurable(long sequence) {
    if (durable < sequence && handle.property("num-immutable-mem-table") == 0) {
      acknowledge();
    }
    return durable >= sequence;
  }

  @GuardedBy("this")
  private void acknowledge() {
    LiveFiles files = LiveFiles.of(handle);
    mark.raise(started, files.manifest().number(), files.manifestBytes());
    durable = started;
  }

  /** The sequence number up to which all writes are in files. */
  synchronized long durable() {
    return durable;
  }

  /**
   * Blocks while too many flushed tables are waiting for compaction. It does not wait for disk
   * space, because reads and deletes must continue on a full disk.
   */
  void awaitCompaction() {
    while (handle.options.compacts()
        && !handle.areCompactionsSuspended
        && handle.families.stream().anyMatch(this::hasFullLevel0)
        && !handle.hasBackgroundError()) {
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private boolean hasFullLevel0(ColumnFamilyHandle family) {
    return handle.property(family, "num-files-at-level0") >= MAX_LEVEL0_TABLES;
  }

  /** Closes the mark. The handle must already be closed, so that no thread can advance the mark. */
  synchronized void close(boolean sync) {
    try (mark) {
      if (sync) {
        mark.sync();
      }
    }
  }
}
