package synod.paxos.acceptor;

import java.util.List;
import java.util.Optional;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.Entry;

/**
 * Read access to an acceptor's stable storage. Every answer reflects all writes that have
 * completed. {@link #entry} and {@link #entries} may block on the disk. Only the acceptor calls
 * these methods, one call at a time.
 */
public interface AcceptorLog {
  /** The highest ballot promised, {@link Ballot#NONE} if there is none. */
  Ballot promised();

  /**
   * The latest {@link DurableRecord.Trimmed#below()}, or 1 if nothing was ever trimmed. The log has
   * no entries below this slot.
   */
  long trimmedBelow();

  /**
   * The highest slot that holds an accepted entry, or whose entry this incarnation has trimmed; 0
   * if there is none.
   */
  long lastSlot();

  /** The entry accepted at a slot. */
  Optional<Entry> entry(long slot);

  /**
   * Accepted entries in slot order, from a slot on.
   *
   * @param maxBytes stop after the entry that brings the values' total to this many bytes; at least
   *     one entry is returned if there is any
   */
  List<Entry> entries(long from, int maxBytes);
}
