package synod.paxos;

/**
 * A record that a role writes to stable storage. The records of one {@link Effect.Persist} are
 * written in one atomic batch.
 */
public sealed interface DurableRecord {
  /** The acceptor promised to take part in no ballot below this one. */
  record Promised(Ballot ballot) implements DurableRecord {}

  /** The acceptor accepted a value; replaces what it had accepted at that slot before. */
  record Accepted(Entry entry) implements DurableRecord {}

  /**
   * Every accepted entry below this slot is deleted in the same atomic batch, including those that
   * earlier records of the batch add. Never goes back.
   */
  record Trimmed(long below) implements DurableRecord {}

  /** The highest round that this node's proposer has used. */
  record Round(long round) implements DurableRecord {}

  /** The marks on an acceptor's disk, as far as this node knows; replaces what it knew before. */
  record Marked(String acceptor, DiskHistory history) implements DurableRecord {}
}
