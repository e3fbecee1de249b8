package synod.api.etcd.watch;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.etcd.messages.Event;

/**
 * Changes in the order of their keys, so that the changes of a watch are found by binary search.
 * Immutable.
 */
final class SortedChanges {
  private static final Comparator<LoadedChange> BY_KEY =
      Comparator.comparing(change -> change.version().key(), Arrays::compareUnsigned);

  private static final Comparator<LoadedChange> BY_TIME =
      Comparator.<LoadedChange>comparingLong(change -> change.version().modRevision())
          .thenComparingInt(change -> change.version().position());

  private final List<LoadedChange> inOrder;
  private final LoadedChange[] byKey;

  /** Whether the changes were made in key order, as those of a range or a lease are. */
  private final boolean wereSorted;

  /** For each index of {@link #byKey} and for its length, the number of deletions before it. */
  private final int[] deletionsBefore;

  /**
   * @param inOrder the changes in the order in which they were made; the list is retained
   */
  SortedChanges(List<LoadedChange> inOrder) {
    this.inOrder = inOrder;
    byKey = inOrder.toArray(new LoadedChange[0]);
    Arrays.sort(byKey, BY_KEY);
    wereSorted = inOrder.equals(Arrays.asList(byKey));
    deletionsBefore = new int[byKey.length + 1];
    for (int i = 0; i < byKey.length; i++) {
      deletionsBefore[i + 1] = deletionsBefore[i] + (byKey[i].version().isDeleted() ? 1 : 0);
    }
  }

  int size() {
    return byKey.length;
  }

  byte[] key(int index) {
    return byKey[index].version().key();
  }

  /** The index of the first key that is not less than a bound; a null bound exceeds all keys. */
  int indexOf(byte @Nullable [] bound) {
    int low = bound == null ? byKey.length : 0;
    int high = byKey.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (Arrays.compareUnsigned(key(middle), bound) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Whether any change matches a group's filter. Takes logarithmic time. */
  boolean concern(WatchGroup group) {
    int from = indexOf(group.start());
    int to = indexOf(group.end());
    int deletions = deletionsBefore[to] - deletionsBefore[from];
    return (group.filter().deletes() && deletions > 0)
        || (group.filter().puts() && deletions < to - from);
  }

  /**
   * Returns a group's events in the order of their changes.
   *
   * @return null if the group needs a value that was not loaded
   */
  @Nullable EventBatch events(WatchGroup group) {
    LoadedChange[] inRange =
        Arrays.copyOfRange(byKey, indexOf(group.start()), indexOf(group.end()));
    Arrays.sort(inRange, BY_TIME);
    EventBatch events = new EventBatch();
    for (LoadedChange change : inRange) {
      LoadedChange.Need need = group.filter().need(change.version());
      if (need != LoadedChange.Need.NOTHING) {
        Event event = change.event(need);
        if (event == null) {
          return null;
        }
        events.add(event);
      }
    }
    return events;
  }

  /**
   * Returns a span that contains a group's changes, in logarithmic time. The span is exact if there
   * are few such changes, or if the changes were made in key order. Requires that the changes are
   * of one revision and {@link #concern} the group.
   */
  ChangeIndexRange span(WatchGroup group) {
    int from = indexOf(group.start());
    int to = indexOf(group.end());
    if (wereSorted) {
      return ChangeIndexRange.of(byKey[from].version())
          .union(ChangeIndexRange.of(byKey[to - 1].version()));
    }
    if (to - from > ChangeIndexRange.MAX_SHORT_POSITIONS) {
      return ChangeIndexRange.of(inOrder.get(0).version())
          .union(ChangeIndexRange.of(inOrder.get(size() - 1).version()));
    }
    ChangeIndexRange span = ChangeIndexRange.of(byKey[from].version());
    for (int i = from + 1; i < to; i++) {
      span = span.union(ChangeIndexRange.of(byKey[i].version()));
    }
    return span;
  }
}
