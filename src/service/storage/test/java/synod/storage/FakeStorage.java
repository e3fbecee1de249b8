package synod.storage;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import synod.membership.NodeRecord;
import synod.paxos.DurableRecord;
import synod.paxos.acceptor.AcceptorLog;
import synod.storage.file.DiskUse;
import synod.storage.file.TransientStorageFailure;
import synod.store.backend.OrderedStore;
import synod.testsupport.WatchedReads;

/**
 * Adds delays and faults to the storage in memory. The learner's writes are never delayed. Both the
 * test's thread and the actors' threads may use it.
 */
public final class FakeStorage extends MemoryStorage {
  private final Deque<Queued> queue = new ArrayDeque<>();
  private boolean held;
  private volatile Runnable beforeRead = () -> {};
  private volatile Runnable beforeMeasuring = () -> {};
  private volatile Runnable beforeSaving = () -> {};
  private volatile boolean lacksFiles;

  private record Queued(List<DurableRecord> records, Runnable onEnd) {}

  public FakeStorage() {
    super(NodeRecord.empty(TestRecords.DISK), Runnable::run);
  }

  @Override
  public AcceptorLog acceptorLog() {
    return new WatchedReads(super.acceptorLog(), () -> beforeRead.run());
  }

  /**
   * @param action runs on the reading thread before each log read that may block on the disk
   */
  public void beforeRead(Runnable action) {
    beforeRead = action;
  }

  @Override
  public synchronized void write(List<DurableRecord> records, Runnable onDurable) {
    queue.add(new Queued(records, onDurable));
    if (!held) {
      completeAll();
    }
  }

  @Override
  public void barrier(Runnable onEnd) {
    write(List.of(), onEnd);
  }

  /** Keeps subsequent writes in flight until {@link #release} is called. */
  public synchronized void hold() {
    held = true;
  }

  public synchronized void release() {
    held = false;
    completeAll();
  }

  public synchronized int inFlight() {
    return queue.size();
  }

  private void completeAll() {
    while (!queue.isEmpty()) {
      Queued next = queue.remove();
      super.write(next.records(), next.onEnd());
    }
  }

  @Override
  public OrderedStore state() {
    if (lacksFiles) {
      throw new TransientStorageFailure("too many open files", null);
    }
    return super.state();
  }

  /** Sets whether opening the learner's state fails for lack of file descriptors. */
  public void lackFiles(boolean lacks) {
    lacksFiles = lacks;
  }

  @Override
  public DiskUse diskUse() {
    beforeMeasuring.run();
    return super.diskUse();
  }

  /** Sets an action that runs on the measuring thread before each check of the free space. */
  public void beforeMeasuring(Runnable action) {
    beforeMeasuring = action;
  }

  @Override
  public void save(NodeRecord membership) {
    beforeSaving.run();
    super.save(membership);
  }

  /** Sets an action that runs before each write of the node's membership. */
  public void beforeSaving(Runnable action) {
    beforeSaving = action;
  }
}
