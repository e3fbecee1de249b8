package synod.paxos;

import java.util.List;

/**
 * An action that a role asks its caller to carry out. Effects must be carried out in the order
 * returned.
 */
public sealed interface Effect {
  /** An effect that can wait until a write is durable: see {@link Persist}. */
  sealed interface Released extends Effect {}

  /**
   * Send a message to a role of a node, which may be this one. It may be lost, delayed, duplicated
   * or reordered.
   */
  record Send(String node, Role role, Message message) implements Released {}

  /**
   * Write records to stable storage in one atomic batch, and carry out the {@code release} effects
   * once this write and all earlier writes <em>are durable</em>. This is the only way to send a
   * reply that depends on a record ("Paxos Made Simple" §2.5). If there are no records, the release
   * waits only for the earlier writes.
   *
   * @param id increases by one with each write of a role; the caller reports it back to the role on
   *     completion
   */
  record Persist(long id, List<DurableRecord> records, List<Released> release) implements Effect {
    public Persist {
      records = List.copyOf(records);
      release = List.copyOf(release);
    }
  }

  /**
   * Record values as chosen in the log, and apply them to the state machine. Applying need not wait
   * for the log, because a chosen value can be learned again.
   *
   * @param entries the values of consecutive slots; at least one. Every entry that is accepted at
   *     an entry's ballot or a higher one has the same value. The ballot is {@link Ballot#NONE} if
   *     no such ballot is known.
   */
  record Apply(List<Entry> entries) implements Effect {
    public long firstSlot() {
      return entries.get(0).slot();
    }

    public List<byte[]> values() {
      return entries.stream().map(Entry::value).toList();
    }
  }

  /**
   * Append bytes to the stored part of the snapshot being fetched, then call {@link
   * synod.paxos.learner.Learner#snapshotKept} once they are durable, or {@link
   * synod.paxos.learner.Learner#snapshotFailed}.
   */
  record KeepSnapshotPart(Snapshot snapshot, long offset, byte[] bytes) implements Effect {}

  /**
   * The whole snapshot is stored: verify it and replace the state machine's state with it. That
   * ends this incarnation of the learner, unless the installation {@linkplain
   * synod.paxos.learner.Learner#snapshotFailed fails}.
   */
  record InstallSnapshot(Snapshot snapshot) implements Effect {}

  /** Report an event to observers (log, metrics, tests). Nothing in the protocol depends on it. */
  record Publish(ProtocolEvent event) implements Released {}
}
