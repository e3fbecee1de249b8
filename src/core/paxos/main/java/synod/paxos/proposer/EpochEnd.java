package synod.paxos.proposer;

import java.util.List;
import java.util.NavigableMap;
import synod.paxos.Ballot;
import synod.paxos.Entry;
import synod.paxos.ValueInspector;

/**
 * Finds the end of an epoch among the votes that phase 1 has reported. This is the one place where
 * a leader departs from P2c, and does not propose a reported value again. P2c protects values that
 * may have been chosen, and {@code docs/learn/paxos.md} shows why the omitted values cannot have
 * been. The rule is that of "Stoppable Paxos" (Lamport, Malkhi and Zhou, 2008).
 */
final class EpochEnd {
  private EpochEnd() {}

  /**
   * Removes the entries that must not be proposed again, and returns the slot of the value that
   * ends the epoch, or 0 if there is none.
   *
   * <p>An epoch-ending value takes effect only if no later slot was reported with a higher ballot.
   * Such a report means that a later leader learned in phase 1 that the value was not chosen, and
   * continued past it. If the value takes effect, no later slot can be chosen in this epoch.
   */
  static long cut(NavigableMap<Long, Entry> entries, long epoch, ValueInspector values) {
    long last = 0;
    Ballot highestAfter = Ballot.NONE;
    for (Entry entry : List.copyOf(entries.descendingMap().values())) {
      if (!values.endsEpoch(entry.value(), epoch)) {
        highestAfter = highestAfter.isBelow(entry.ballot()) ? entry.ballot() : highestAfter;
      } else if (entry.ballot().isBelow(highestAfter)) {
        entries.remove(entry.slot());
      } else {
        highestAfter = entry.ballot();
        last = entry.slot();
        entries.tailMap(last, false).clear();
      }
    }
    return last;
  }
}
