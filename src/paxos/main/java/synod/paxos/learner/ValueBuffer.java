package synod.paxos.learner;

import java.util.Arrays;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import synod.paxos.Ballot;
import synod.paxos.Entry;
import synod.paxos.Invariant;
import synod.paxos.Message;

/**
 * Buffers the values that a learner has received but not yet applied, and tracks which of them are
 * chosen ("Paxos Made Simple" §2.3).
 */
final class ValueBuffer {
  /** The approximate heap of a buffered entry with its ballot, but without its value. */
  private static final int ENTRY_BYTES = 192;

  /** The accepted entry with the highest ballot for each slot. These entries need not be chosen. */
  private final TreeMap<Long, Entry> accepted = new TreeMap<>();

  /** The values known to be chosen, by slot. */
  private final TreeMap<Long, Entry> chosen = new TreeMap<>();

  /** For each ballot, the slots that its leader has announced as chosen. */
  private final TreeMap<Ballot, Range> notices = new TreeMap<>();

  /** Recognizes accepted values as chosen: see {@link Learner#recognize}. */
  private BiPredicate<Long, byte[]> isChosen = (slot, value) -> false;

  /**
   * Maximum total size of the buffered values. When it is exceeded, the highest slots are dropped
   * and fetched again later.
   */
  private final long maxBytes;

  private final LongConsumer onDropped;
  private long bytes;

  private record Range(long from, long upTo) {}

  /**
   * @param onDropped receives the slot of each value that is dropped for lack of room
   */
  ValueBuffer(long maxBytes, LongConsumer onDropped) {
    this.maxBytes = maxBytes;
    this.onDropped = onDropped;
  }

  void addAccepted(Entry entry) {
    Entry old = accepted.get(entry.slot());
    if (!chosen.containsKey(entry.slot())
        && (old == null || entry.ballot().isAbove(old.ballot()))) {
      accepted.put(entry.slot(), entry);
      bytes += size(entry) - (old == null ? 0 : size(old));
      dropExcess();
    }
  }

  void addChosen(Entry entry) {
    Entry known = chosen.putIfAbsent(entry.slot(), entry);
    Invariant.check(
        known == null || Arrays.equals(known.value(), entry.value()),
        "two values chosen at slot %d",
        entry.slot());
    if (known == null) {
      Entry obsolete = accepted.remove(entry.slot());
      bytes += size(entry) - (obsolete == null ? 0 : size(obsolete));
      dropExcess();
    }
  }

  void recognize(BiPredicate<Long, byte[]> test) {
    isChosen = test;
  }

  void addNotice(Message.Chosen notice) {
    notices.merge(
        notice.ballot(),
        new Range(notice.from(), notice.upTo()),
        (old, now) -> new Range(old.from(), Math.max(old.upTo(), now.upTo())));
  }

  /** The highest slot passed to {@link #addChosen} that is still buffered; 0 if there is none. */
  long highestChosen() {
    return chosen.isEmpty() ? 0 : chosen.lastKey();
  }

  /** Returns an entry with the value chosen at the given slot, or null if the value is unknown. */
  @Nullable Entry chosenAt(long slot) {
    Entry known = chosen.get(slot);
    if (known != null) {
      return known;
    }
    Entry entry = accepted.get(slot);
    if (entry == null) {
      return null;
    }
    // If a slot is chosen at some ballot, every entry of that ballot or a higher one holds the
    // chosen value (§2.2, P2b). An entry of a lower ballot may hold a different value.
    for (Range range : notices.headMap(entry.ballot(), true).values()) {
      if (range.from() <= slot && slot <= range.upTo()) {
        return entry;
      }
    }
    // The value may have been chosen at a higher ballot than this entry's, so no ballot is known.
    return isChosen.test(slot, entry.value()) ? new Entry(slot, Ballot.NONE, entry.value()) : null;
  }

  void discardUpTo(long slot) {
    while (!accepted.isEmpty() && accepted.firstKey() <= slot) {
      bytes -= size(accepted.pollFirstEntry().getValue());
    }
    while (!chosen.isEmpty() && chosen.firstKey() <= slot) {
      bytes -= size(chosen.pollFirstEntry().getValue());
    }
    notices.values().removeIf(range -> range.upTo() <= slot);
  }

  private static long size(Entry entry) {
    return ENTRY_BYTES + (long) entry.value().length;
  }

  private void dropExcess() {
    while (bytes > maxBytes && accepted.size() + chosen.size() > 1) {
      long highestAccepted = accepted.isEmpty() ? 0 : accepted.lastKey();
      Entry dropped =
          (highestAccepted >= highestChosen() ? accepted : chosen).pollLastEntry().getValue();
      bytes -= size(dropped);
      onDropped.accept(dropped.slot());
    }
  }
}
