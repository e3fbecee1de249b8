package synod.paxos;

import java.util.List;

/** An action that a core asks its shell to carry out. The order given matters. */
public sealed interface Effect {
  /** An effect that can wait until a write is durable: see {@link Persist}. */
  sealed interface Released extends Effect {}

  /**
   * Send a message to a role of a node, which may be this one. It may be lost, delayed, duplicated
   * or reordered.
   */
  record Send(String node, Role role, Message message) implements Released {}

  /**
   * Write records to stable storage in one atomic batch and, once they and all earlier ones <em>are
   * durable</em>, carry out the effects that they release. There is no other way to send a reply
   * that depends on a record. With no records the release waits for the earlier writes alone.
   *
   * @param id increases by one with each write of a core; to be reported back to the core on
   *     completion
   */
  record Persist(long id, List<DurableRecord> records, List<Released> release) implements Effect {
    public Persist {
      records = List.copyOf(records);
      release = List.copyOf(release);
    }
  }

  /**
   * Apply chosen values to the state machine.
   *
   * @param firstSlot the slot of the first value; the others follow without a gap
   */
  record Apply(long firstSlot, List<byte[]> values) implements Effect {}

  /**
   * Append bytes to the stored part of the snapshot being fetched, and tell the core when they are
   * durable: {@link synod.paxos.learner.Learner#snapshotKept} or {@link
   * synod.paxos.learner.Learner#snapshotFailed}.
   */
  record KeepSnapshotPart(Snapshot snapshot, long offset, byte[] bytes) implements Effect {}

  /**
   * The whole snapshot is stored: verify it and replace the state machine's state with it. That
   * ends this incarnation of the core, unless it {@linkplain
   * synod.paxos.learner.Learner#snapshotFailed fails}.
   */
  record InstallSnapshot(Snapshot snapshot) implements Effect {}

  /** Report an event to observers (log, metrics, tests). Nothing in the protocol depends on it. */
  record Publish(ProtocolEvent event) implements Released {}
}
