package synod.storage.log;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.paxos.DurableRecord;
import synod.platform.concurrent.Causes;
import synod.storage.file.TransientStorageFailure;

/**
 * Implements group commit. One thread takes the writes that were queued while the disk was busy,
 * writes them as one atomic, synced batch, and then runs their callbacks in order.
 *
 * <p>A callback runs only after its records, and those of all earlier writes, are durable. A
 * failure is permanent: it is reported once, and afterwards no callback runs and nothing is
 * written. After a {@linkplain TransientStorageFailure transient} failure the same batch is retried
 * until it is durable, which callers see as a stalled disk.
 *
 * <p>Thread-safe. The queue is unbounded, because roles cannot block. While the disk is stalled,
 * the {@link synod.paxos.acceptor.GatedAcceptor} and the {@link WalAppender} limit the bytes that
 * they queue, and the proposer queues one round at a time.
 */
public final class WalWriter implements AutoCloseable {
  private static final Write STOP = new Write(List.of(), () -> {});

  /** The delay between attempts to write a batch. */
  private static final long RETRY_MILLIS = 500;

  /** Called by the writing thread for every batch. Must not block. */
  public interface Listener {
    /**
     * @param writes the number of writes in the batch
     * @param records the number of records in those writes
     * @param nanos the duration of the write and its fsync
     */
    void written(int writes, int records, long nanos);

    /**
     * Called when a transient failure starts or stops delaying writes, which are retried meanwhile.
     *
     * @param reason the cause of the delay; empty when the delay is over
     */
    default void delayed(String reason) {}
  }

  private record Write(List<DurableRecord> records, Runnable onDurable) {
    long bytes() {
      long bytes = 0;
      for (DurableRecord record : records) {
        if (record instanceof DurableRecord.Accepted accepted) {
          bytes += accepted.entry().value().length;
        } else if (record instanceof DurableRecord.Learned learned) {
          bytes += learned.value().length;
        }
      }
      return bytes;
    }
  }

  private final DurableLog log;

  /** The total size of values at which a batch is full. Reading an entry loads its whole batch. */
  private final int batchBytes;

  private final Consumer<Throwable> onFailure;
  private final Listener listener;
  private final BlockingQueue<Write> queue = new LinkedBlockingQueue<>();
  private final Thread thread;
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile @Nullable Throwable failure;

  /** The {@link System#nanoTime} at which the current attempt to write began; null if none. */
  private volatile @Nullable Long writingSince;

  /** Complete while no write can succeed, because the disk refuses it or the thread has ended. */
  private volatile CompletableFuture<Boolean> refused = new CompletableFuture<>();

  /**
   * Starts the writing thread.
   *
   * @param name the thread's name
   * @param bufferBytes see {@link synod.paxos.PaxosSettings#bufferBytes}
   * @param onFailure called once, by the writing thread, with the failure that stopped it; must not
   *     throw
   */
  public WalWriter(
      String name,
      DurableLog log,
      int bufferBytes,
      Consumer<Throwable> onFailure,
      Listener listener) {
    this.log = log;
    this.batchBytes = bufferBytes / 4;
    this.onFailure = onFailure;
    this.listener = listener;
    thread = new Thread(this::run, name);
    thread.setDaemon(true);
    thread.start();
  }

  /**
   * Queues records to be written atomically. After a failure or {@link #close()}, the records and
   * the callback are dropped, as in a crash.
   *
   * @param records may be empty, to wait only for earlier writes
   * @param onDurable run by the writing thread once the records are durable; must neither block nor
   *     throw
   */
  public void write(List<DurableRecord> records, Runnable onDurable) {
    if (failure == null && closed.getCount() > 0) {
      queue.add(new Write(List.copyOf(records), onDurable));
    }
  }

  /**
   * Runs a callback when all writes queued so far have completed. The callback never runs if one of
   * them fails. A restarted role uses this method to wait for the writes of its earlier
   * incarnations before it reads its durable state.
   */
  public void barrier(Runnable onEnded) {
    write(List.of(), onEnded);
  }

  /**
   * Returns a future that completes when all writes queued so far are durable, or when the disk
   * refuses one of them, as a full disk does. It stays incomplete while the disk hangs.
   */
  public CompletableFuture<?> whenSettled() {
    CompletableFuture<Boolean> durable = new CompletableFuture<>();
    barrier(() -> durable.complete(true));
    return CompletableFuture.anyOf(durable, refused);
  }

  /** The number of queued writes, excluding those being written. */
  public int depth() {
    return queue.size();
  }

  /** How long the disk has been busy with the current write, in nanoseconds; 0 if it is idle. */
  public long writeNanos() {
    Long since = writingSince;
    return since == null ? 0 : System.nanoTime() - since;
  }

  /** The failure that stopped the writer; empty if there was none. */
  public Optional<Throwable> failure() {
    return Optional.ofNullable(failure);
  }

  /**
   * Completes the queued writes if the disk currently accepts them, and then stops the thread. The
   * log stays open.
   */
  @Override
  public void close() {
    closed.countDown();
    if (failure == null) {
      queue.add(STOP);
    }
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        // Keep waiting: the log is closed next, so the writer thread must have finished.
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void run() {
    try {
      List<Write> batch = new ArrayList<>();
      while (!batch.contains(STOP)) {
        batch.clear();
        long bytes = 0;
        for (Write next = queue.take();
            next != null;
            next = bytes < batchBytes ? queue.poll() : null) {
          batch.add(next);
          bytes += next.bytes();
        }
        commit(batch);
      }
    } catch (Throwable e) {
      // Catch Errors too: after any write that may have failed, the log's contents are unknown.
      failure = e;
      queue.clear();
      onFailure.accept(e);
    } finally {
      refused.complete(true);
    }
  }

  private void commit(List<Write> batch) throws InterruptedException {
    List<DurableRecord> records = new ArrayList<>();
    batch.forEach(write -> records.addAll(write.records()));
    if (!records.isEmpty()) {
      long start = System.nanoTime();
      write(records);
      listener.written(batch.size(), records.size(), System.nanoTime() - start);
    }
    for (Write write : batch) {
      write.onDurable().run();
    }
  }

  private void write(List<DurableRecord> records) throws InterruptedException {
    for (boolean delayed = false; ; delayed = true) {
      try {
        writeOnce(records);
        if (delayed) {
          refused = new CompletableFuture<>();
          listener.delayed("");
        }
        return;
      } catch (TransientStorageFailure e) {
        if (!delayed) {
          refused.complete(true);
          listener.delayed(Causes.message(e));
        }
        if (closed.await(RETRY_MILLIS, TimeUnit.MILLISECONDS)) {
          throw e;
        }
      }
    }
  }

  private void writeOnce(List<DurableRecord> records) {
    writingSince = System.nanoTime();
    try {
      log.write(records);
    } finally {
      writingSince = null;
    }
  }
}
