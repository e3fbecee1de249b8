package synod.paxos;

/**
 * A record that a role writes to stable storage ("Paxos Made Simple" §2.5). The records of one
 * {@link Effect.Persist} are written in one atomic batch.
 */
public sealed interface DurableRecord {
  /** The acceptor promised to take part in no ballot below this one. */
  record Promised(Ballot ballot) implements DurableRecord {}

  /**
   * The acceptor accepted a value, which replaces any value that it accepted earlier at that slot.
   */
  record Accepted(Entry entry) implements DurableRecord {}

  /**
   * The acceptor forgets every entry below this slot, including entries added earlier in the same
   * atomic batch. The slot never decreases. The learner may still read those that are {@link
   * Chosen}.
   */
  record Trimmed(long below) implements DurableRecord {}

  /**
   * These consecutive slots are chosen, and the latest {@link Accepted} entry of each holds the
   * chosen value. That remains true if an entry is replaced, because it is written only for entries
   * whose ballot is at least one at which the slot was chosen (§2.2, P2b).
   */
  record Chosen(long from, long upTo) implements DurableRecord {}

  /** A chosen value that no {@link Accepted} entry is known to hold. It is not a vote. */
  record Learned(long slot, byte[] value) implements DurableRecord {}

  /**
   * The learner forgets the chosen values below this slot, which its state holds durably.
   *
   * @param votesToo whether the acceptor's entries below this slot may be deleted too, although
   *     they are not {@link Trimmed}. This is safe if the acceptor has no vote in its node's epoch,
   *     because later epochs decide only later slots.
   */
  record Released(long below, boolean votesToo) implements DurableRecord {}

  /** The highest round that this node's proposer has used. */
  record Round(long round) implements DurableRecord {}

  /**
   * The marks that this node knows to be on an acceptor's disk. Replaces the previous record for
   * that acceptor.
   */
  record Marked(String acceptor, DiskHistory history) implements DurableRecord {}
}
