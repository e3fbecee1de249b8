package synod.storage;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import synod.membership.NodeRecord;
import synod.paxos.DurableRecord;
import synod.paxos.PaxosSettings;
import synod.paxos.acceptor.AcceptorLog;
import synod.paxos.acceptor.MemoryAcceptorLog;
import synod.storage.file.DiskUse;
import synod.storage.log.WalAppender;
import synod.storage.snapshot.ImmediateSnapshotStore;
import synod.storage.snapshot.SnapshotStore;
import synod.storage.task.TaskFailures;
import synod.store.backend.MemoryStore;
import synod.store.backend.OrderedStore;

/**
 * A disk in memory that never fails, for tests of the actors. It outlives the restarts of roles. A
 * subclass can add delays and faults.
 */
public class MemoryStorage implements NodeStorage {
  private final MemoryAcceptorLog log = new MemoryAcceptorLog();
  private final MemoryStore state = new MemoryStore();
  private final TaskFailures failures = new TaskFailures();
  private final SnapshotStore snapshots = new ImmediateSnapshotStore(state);
  private final Executor completions;
  private final WalAppender walAppender;
  private volatile NodeRecord membership;

  /** The executor must run the completions of writes in the order of their submission. */
  public MemoryStorage(NodeRecord membership, Executor completions) {
    this.membership = membership;
    this.completions = completions;
    walAppender =
        new WalAppender(
            log.chosen(),
            log.trimmedBelow(),
            PaxosSettings.FULL_BUFFER_BYTES,
            log,
            (records, onDurable) -> {
              log.write(records);
              completions.execute(onDurable);
            });
  }

  @Override
  public NodeRecord membership() {
    return membership;
  }

  @Override
  public void save(NodeRecord next) {
    membership = next;
  }

  @Override
  public Optional<String> whyNoRepair() {
    return Optional.empty();
  }

  @Override
  public AcceptorLog acceptorLog() {
    return log;
  }

  @Override
  public WalAppender walAppender() {
    return walAppender;
  }

  @Override
  public long round() {
    return log.round();
  }

  @Override
  public void write(List<DurableRecord> records, Runnable onDurable) {
    walAppender.write(records, onDurable);
  }

  @Override
  public void barrier(Runnable onEnd) {
    completions.execute(onEnd);
  }

  @Override
  public OrderedStore state() {
    state.rollBack();
    return state;
  }

  @Override
  public SnapshotStore snapshots() {
    return snapshots;
  }

  @Override
  public TaskFailures failures() {
    return failures;
  }

  @Override
  public DiskUse diskUse() {
    return DiskUse.UNKNOWN;
  }

  @Override
  public void close() {}
}
