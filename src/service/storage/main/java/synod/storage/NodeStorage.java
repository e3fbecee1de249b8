package synod.storage;

import java.util.List;
import java.util.Optional;
import synod.membership.NodeRecord;
import synod.paxos.DurableRecord;
import synod.paxos.acceptor.AcceptorLog;
import synod.storage.file.DiskUse;
import synod.storage.log.WalAppender;
import synod.storage.snapshot.SnapshotStore;
import synod.storage.task.TaskFailures;
import synod.store.backend.OrderedStore;

/** A node's disk, as its actors see it. Opened once per process; outlives the restarts of roles. */
public interface NodeStorage {
  /** The record of the membership core. */
  NodeRecord membership();

  /**
   * Replaces the record of the membership core. The change is durable on return. Blocks.
   *
   * @throws synod.storage.file.TransientStorageFailure if the write has failed but may be retried
   */
  void save(NodeRecord membership);

  /** Returns why the data cannot be moved aside for a repair; empty if it can. Blocks. */
  Optional<String> whyNoRepair();

  /** The acceptor's log. Only the acceptor may read it, and only after a {@link #barrier}. */
  AcceptorLog acceptorLog();

  /** The chosen values, which share the acceptor's log. Usable whether or not an acceptor runs. */
  WalAppender walAppender();

  /** The highest round that this node's proposer has used. */
  long round();

  /**
   * Writes records as one atomic batch, after all earlier writes. Does not block.
   *
   * @param onDurable called on another thread once the records are on disk; not called if this or
   *     an earlier write fails
   */
  void write(List<DurableRecord> records, Runnable onDurable);

  /**
   * @param onEnd called on another thread when every earlier write has ended
   */
  void barrier(Runnable onEnd);

  /**
   * The learner's state, for use by the learner's actor only. The actor must call this again after
   * {@link SnapshotStore#install}, which replaces the state, and after a {@link
   * synod.storage.file.TransientStorageFailure}. After a failure the state may lack the latest
   * commits, as after a process crash, so anything read from it earlier must be discarded. May
   * block.
   *
   * @throws synod.storage.file.TransientStorageFailure if its files cannot be opened at present
   */
  OrderedStore state();

  /** The snapshots of {@link #state}. To be used by the learner's actor only. */
  SnapshotStore snapshots();

  /** The failures of the node's maintenance, to which the actors add their own. */
  TaskFailures failures();

  /**
   * Starts another attempt at each failed task that the storage runs by itself, if it has such
   * tasks. To be used by the learner's actor only, between commits. May block.
   */
  default void retryFailedTasks() {}

  /** Measures the free disk space and the space that this node uses. Blocks. */
  DiskUse diskUse();

  /** Writes all buffered data and releases the data directory. Blocks. */
  void close();
}
