package synod.paxos;

import java.util.List;

/**
 * An action that a role asks its caller to carry out. Effects must be carried out in the order
 * returned.
 */
public sealed interface Effect {
  /** An effect that can be deferred until a write is durable. See {@link Persist}. */
  sealed interface Deferrable extends Effect {}

  /**
   * Sends a message to a role on a local or remote node. The message may be lost, delayed,
   * duplicated or reordered. There is one kind for each role, which takes only that role's
   * protocol.
   */
  sealed interface Send extends Deferrable {
    String node();

    Role role();

    Message message();
  }

  record ToAcceptor(String node, Message.ForAcceptor message) implements Send {
    @Override
    public Role role() {
      return Role.ACCEPTOR;
    }
  }

  record ToProposer(String node, Message.ForProposer message) implements Send {
    @Override
    public Role role() {
      return Role.PROPOSER;
    }
  }

  record ToLearner(String node, Message.ForLearner message) implements Send {
    @Override
    public Role role() {
      return Role.LEARNER;
    }
  }

  record ToGateway(String node, Message.ForGateway message) implements Send {
    @Override
    public Role role() {
      return Role.GATEWAY;
    }
  }

  /**
   * Writes records to stable storage in one atomic batch, and carries out the {@code release}
   * effects once this write and all earlier writes <em>are durable</em>. This is the only way to
   * send a reply that depends on a record ("Paxos Made Simple" §2.5). If there are no records, the
   * effects wait only for the earlier writes.
   *
   * @param id increases by one with each write of a role; the caller reports it back to the role on
   *     completion
   */
  record Persist(long id, List<DurableRecord> records, List<Deferrable> release) implements Effect {
    public Persist {
      records = List.copyOf(records);
      release = List.copyOf(release);
    }
  }

  /**
   * Adds values to the learner's {@link synod.paxos.learner.ChosenLog}, from which it serves other
   * learners. Nothing waits for this write, because a chosen value can be learned again.
   *
   * @param entries the values of one or more consecutive slots. Any proposal accepted for a slot at
   *     the entry's ballot or higher has the same value. The ballot is {@link Ballot#NONE} if no
   *     such ballot is known.
   */
  record RecordChosen(List<Entry> entries) implements Effect {}

  /** Applies the chosen values of one or more consecutive slots to the state machine. */
  record Apply(List<Entry> entries) implements Effect {
    public long firstSlot() {
      return entries.get(0).slot();
    }

    public List<byte[]> values() {
      return entries.stream().map(Entry::value).toList();
    }
  }

  /**
   * Appends bytes to the partially downloaded snapshot. The caller then invokes {@link
   * synod.paxos.learner.FetchingLearner#snapshotPartWritten} once the bytes are written, or {@link
   * synod.paxos.learner.FetchingLearner#snapshotFailed} on failure.
   */
  record WriteSnapshotPart(Snapshot snapshot, long offset, byte[] bytes) implements Effect {}

  /**
   * Verifies a fully downloaded snapshot and replaces the state machine's state with it. This ends
   * the current incarnation of the learner, unless the installation {@linkplain
   * synod.paxos.learner.FetchingLearner#snapshotFailed fails}.
   */
  record VerifySnapshot(Snapshot snapshot) implements Effect {}

  /**
   * Reports an event to observers (log, metrics, tests). The protocol does not depend on these
   * events. An event precedes the messages that it causes to other nodes, so that their logs show
   * no effect before its cause.
   */
  record Publish(ProtocolEvent event) implements Deferrable {}
}
