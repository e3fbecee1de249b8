package synod.paxos.acceptor;

import java.util.List;
import java.util.Optional;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.Entry;
import synod.paxos.learner.ChosenRange;

/**
 * Read access to an acceptor's stable storage. Every answer reflects all writes that have
 * completed. {@link #entry} and {@link #entries} may block on disk I/O. Only the acceptor calls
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
   * The slot below which the node's learner may have deleted entries since the log was opened, or 1
   * if it has deleted none: see {@link DurableRecord.ChosenTrimmed#votesToo()}. It can rise at any
   * time, and rises before the entries disappear.
   */
  long discardedBelow();

  /**
   * The highest slot that has an accepted entry, including entries trimmed since the acceptor
   * started; 0 if there is none.
   */
  long lastSlot();

  /** The slot up to which the node's learner has recorded all slots as chosen; 0 if none. */
  long chosenUpTo();

  /**
   * The highest slot that the learner has recorded as chosen, although the acceptor may have no
   * vote for its value: see {@link ChosenRange#learnedUpTo}. The votes hold the values of all later
   * slots up to {@link #chosenUpTo}.
   */
  long learnedUpTo();

  /** The entry accepted at a slot. */
  Optional<Entry> entry(long slot);

  /**
   * Returns the accepted entries in slot order, starting at the given slot.
   *
   * @param maxBytes reading stops once the total size of the values reaches this limit; at least
   *     one entry is returned if there is any
   */
  List<Entry> entries(long from, int maxBytes);
}
