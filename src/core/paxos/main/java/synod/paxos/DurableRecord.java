package synod.paxos;

/**
 * A record that a role writes to stable storage ("Paxos Made Simple" §2.5). The records of one
 * {@link Effect.Persist} are written in one atomic batch.
 */
public sealed interface DurableRecord {
  /** Records the acceptor's promise to reject all ballots below the given ballot. */
  record Promised(Ballot ballot) implements DurableRecord {}

  /**
   * Records that the acceptor accepted a value, which replaces any value that it accepted earlier
   * at the same slot.
   */
  record Accepted(Entry entry) implements DurableRecord {}

  /**
   * Deletes the acceptor's entries below the given slot, including entries added earlier in the
   * same atomic batch. The slot never decreases. The learner may still read trimmed entries that
   * are {@link Chosen}.
   */
  record Trimmed(long below) implements DurableRecord {}

  /**
   * Marks a range of slots as chosen: the latest {@link Accepted} entry of each slot holds the
   * chosen value. This record is written only if the slot was chosen at the entry's ballot or a
   * lower ballot, so any later entry for the slot has the same value (§2.2, P2b).
   */
  record Chosen(long from, long upTo) implements DurableRecord {}

  /**
   * A chosen value for which no matching {@link Accepted} entry is known. This record does not
   * count as a vote.
   */
  record Learned(long slot, byte[] value) implements DurableRecord {}

  /**
   * Discards the learner's chosen values below the given slot, because they have been durably
   * applied.
   *
   * @param votesToo whether the acceptor's entries below the slot may also be deleted, although
   *     they are not {@link Trimmed}. Deleting them is safe if the acceptor may not vote in its
   *     node's current epoch, because later epochs decide only later slots, and the acceptor then
   *     stays silent in the earlier ones.
   */
  record ChosenTrimmed(long below, boolean votesToo) implements DurableRecord {}

  /** The highest round that this node's proposer has used. */
  record Round(long round) implements DurableRecord {}
}
