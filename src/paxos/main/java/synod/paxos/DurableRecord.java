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
   * Deletes every accepted entry below this slot, including entries added earlier in the same
   * atomic batch. The slot never decreases.
   */
  record Trimmed(long below) implements DurableRecord {}

  /** The highest round that this node's proposer has used. */
  record Round(long round) implements DurableRecord {}

  /**
   * The marks that this node knows to be on an acceptor's disk. Replaces the previous record for
   * that acceptor.
   */
  record Marked(String acceptor, DiskHistory history) implements DurableRecord {}
}
