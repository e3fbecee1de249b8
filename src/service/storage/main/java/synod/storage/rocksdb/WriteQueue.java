package synod.storage.rocksdb;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import synod.store.backend.OrderedStore.Change;
import synod.store.backend.OrderedStore.Snapshot;

/**
 * Postpones a database's writes and snapshots, so that many small commits become one write. Adding
 * to the queue never blocks. Thread-safe.
 *
 * <p>Invariant: the database receives the writes and snapshots in the order in which they were
 * queued, and a snapshot is read only after the database has received it. Every read therefore sees
 * exactly what it would have seen without the queue. The first thread that needs a snapshot works
 * through the queue up to that snapshot; a snapshot that is closed before then costs nothing.
 */
final class WriteQueue {
  private final Database database;
  private final Queue<Step> steps = new ConcurrentLinkedQueue<>();
  private final AtomicLong bytes = new AtomicLong();

  /**
   * Changes that have left {@link #steps}, and their size. They remain here if their write fails,
   * so that no later snapshot can be taken without them.
   */
  @GuardedBy("this")
  private List<Change> batch = new ArrayList<>();

  @GuardedBy("this")
  private long batchBytes;

  private sealed interface Step {}

  private record Write(List<Change> changes, long bytes) implements Step {}

  WriteQueue(Database database) {
    this.database = database;
  }

  /** The size of the changes that the database has not received. */
  long bytes() {
    return bytes.get();
  }

  void add(List<Change> changes, long size) {
    bytes.addAndGet(size);
    steps.add(new Write(List.copyOf(changes), size));
  }

  /** Returns a snapshot that contains exactly the changes that have been added so far. */
  Snapshot snapshot() {
    QueuedSnapshot snapshot = new QueuedSnapshot();
    steps.add(snapshot);
    return snapshot;
  }

  /** Passes everything in the queue to the database. */
  synchronized void drain() {
    while (!steps.isEmpty()) {
      takeStep();
    }
    writeBatch();
  }

  private synchronized void drainUpTo(QueuedSnapshot snapshot) {
    while (snapshot.isWaiting()) {
      takeStep();
    }
  }

  @GuardedBy("this")
  private void takeStep() {
    Step step = steps.element();
    switch (step) {
      case Write write -> {
        batch.addAll(write.changes());
        batchBytes += write.bytes();
      }
      case QueuedSnapshot snapshot when snapshot.isWaiting() -> {
        writeBatch();
        snapshot.take(database.snapshot());
      }
      case QueuedSnapshot _ -> {}
    }
    steps.remove();
  }

  @GuardedBy("this")
  private void writeBatch() {
    database.write(batch);
    batch = new ArrayList<>();
    bytes.addAndGet(-batchBytes);
    batchBytes = 0;
  }

  private final class QueuedSnapshot implements Step, Snapshot {
    private volatile @Nullable Snapshot taken;
    private volatile boolean isClosed;

    boolean isWaiting() {
      return taken == null && !isClosed;
    }

    synchronized void take(Snapshot snapshot) {
      taken = snapshot;
      if (isClosed) {
        snapshot.close();
      }
    }

    private Snapshot reader() {
      if (isWaiting()) {
        drainUpTo(this);
      }
      Snapshot snapshot = taken;
      if (snapshot == null) {
        throw new IllegalStateException("the snapshot is closed");
      }
      return snapshot;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
      return reader().get(key);
    }

    @Override
    public boolean get(byte[] key, byte[] into, int offset, int length) {
      return reader().get(key, into, offset, length);
    }

    @Override
    public Cursor scan(byte[] from, byte[] to) {
      return reader().scan(from, to);
    }

    @Override
    public synchronized void close() {
      isClosed = true;
      Snapshot snapshot = taken;
      if (snapshot != null) {
        snapshot.close();
      }
    }
  }
}
