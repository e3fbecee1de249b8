package synod.storage;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import synod.membership.NodeRecord;
import synod.node.TestMembers;
import synod.paxos.DurableRecord;
import synod.paxos.acceptor.AcceptorLog;
import synod.paxos.acceptor.MemoryAcceptorLog;
import synod.storage.file.DiskUse;
import synod.storage.file.TransientStorageFailure;
import synod.storage.log.LearnerLog;
import synod.storage.snapshot.ImmediateSnapshotStore;
import synod.storage.snapshot.SnapshotStore;
import synod.store.backend.MemoryStore;
import synod.store.backend.OrderedStore;
import synod.testkit.WatchedReads;

/**
 * In-memory storage whose writes complete when the test allows it. Both the test's thread and the
 * actors' threads may use it.
 */
public final class FakeStorage implements NodeStorage {
  private final MemoryAcceptorLog log = new MemoryAcceptorLog();

  /**
   * Stores the chosen values separately from the acceptor's log, so that tests can delay and count
   * the other roles' writes.
   */
  private final MemoryAcceptorLog chosen = new MemoryAcceptorLog();

  private final LearnerLog learnerLog =
      new LearnerLog(
          chosen.chosen(),
          chosen.trimmedBelow(),
          chosen,
          (records, onDurable) -> {
            chosen.write(records);
            onDurable.run();
          });

  private final MemoryStore state = new MemoryStore();
  private final ImmediateSnapshotStore snapshots = new ImmediateSnapshotStore(state);
  private final Deque<Queued> queue = new ArrayDeque<>();
  private volatile NodeRecord membership = NodeRecord.empty(TestMembers.DISK);
  private boolean held;
  private volatile Runnable beforeRead = () -> {};
  private volatile boolean lacksFiles;

  private record Queued(List<DurableRecord> records, Runnable onEnd) {}

  @Override
  public NodeRecord membership() {
    return membership;
  }

  @Override
  public void save(NodeRecord next) {
    membership = next;
  }

  @Override
  public String whyNoRepair() {
    return "";
  }

  @Override
  public AcceptorLog acceptorLog() {
    return new WatchedReads(log, () -> beforeRead.run());
  }

  /**
   * @param action runs on the reading thread before each log read that may block on the disk
   */
  public void beforeRead(Runnable action) {
    beforeRead = action;
  }

  @Override
  public LearnerLog learnerLog() {
    return learnerLog;
  }

  @Override
  public long round() {
    return log.round();
  }

  @Override
  public SnapshotStore snapshots() {
    return snapshots;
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
      log.write(next.records());
      next.onEnd().run();
    }
  }

  @Override
  public OrderedStore state() {
    if (lacksFiles) {
      throw new TransientStorageFailure("too many open files", null);
    }
    state.rollBack();
    return state;
  }

  /** Sets whether opening the learner's state fails for lack of file descriptors. */
  public void lackFiles(boolean lacks) {
    lacksFiles = lacks;
  }

  @Override
  public DiskUse diskUse() {
    return DiskUse.UNKNOWN;
  }

  @Override
  public void close() {}
}
