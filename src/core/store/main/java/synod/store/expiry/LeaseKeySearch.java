package synod.store.expiry;

import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.model.internal.AccessControl.SortedKeys;

/**
 * Remembers the searches among the keys of leases during one log entry. Such a search is slow if
 * the lease has lost many keys, because the store skips each deleted record. What is remembered
 * does not depend on the user, so the store repeats a search only after {@link #MAX_POSITIONS}
 * others have filled the memory.
 *
 * <p>Invariant: within each {@link #searched} interval, {@link #attached} has exactly the keys that
 * are attached to the lease.
 */
final class LeaseKeySearch {
  /** Maximum number of remembered intervals and keys. Each takes 64 to 80 bytes of heap. */
  static final int MAX_POSITIONS = 40_000;

  private static final byte[] FIRST = {};

  /** Marks an interval without an upper bound. Compared by identity. */
  private static final byte[] OPEN = {};

  private record LeaseKey(long lease, byte[] key) implements Comparable<LeaseKey> {
    @Override
    public int compareTo(LeaseKey other) {
      return lease == other.lease
          ? Arrays.compareUnsigned(key, other.key)
          : Long.compare(lease, other.lease);
    }
  }

  /** The last key of each interval, by its first key. Both bounds are inclusive. */
  private final NavigableMap<LeaseKey, byte[]> searched = new TreeMap<>();

  private final NavigableSet<LeaseKey> attached = new TreeSet<>();

  /** Forgets all searches. */
  void clear() {
    searched.clear();
    attached.clear();
  }

  /** Records that a key has moved between leases. A lease ID of 0 means no lease. */
  void moved(byte[] key, long from, long to) {
    if (searched.isEmpty()) {
      return;
    }
    attached.remove(new LeaseKey(from, key));
    LeaseKey some = searched.ceilingKey(new LeaseKey(to, FIRST));
    if (some != null && some.lease() == to) {
      attached.add(new LeaseKey(to, key));
    }
  }

  /**
   * Returns the first key of a lease that is not less than the given key; null if there is none.
   *
   * @param stored searches the lease's keys in the store; its results are retained
   */
  byte @Nullable [] firstFrom(long lease, byte[] key, SortedKeys stored) {
    if (searched.size() + attached.size() >= MAX_POSITIONS) {
      clear();
    }
    LeaseKey start = new LeaseKey(lease, key);
    Map.Entry<LeaseKey, byte[]> interval = searched.floorEntry(start);
    byte[] unknown = key;
    if (interval != null && interval.getKey().lease() == lease && reaches(interval, key)) {
      LeaseKey next = attached.ceiling(start);
      byte[] last = interval.getValue();
      if (next != null && next.lease() == lease && reaches(interval, next.key())) {
        return next.key();
      } else if (last == OPEN) {
        return null;
      }
      start = interval.getKey();
      unknown = Arrays.copyOf(last, last.length + 1);
    }
    byte[] found = stored.firstFrom(unknown);
    searched.put(start, found == null ? OPEN : found);
    if (found != null) {
      attached.add(new LeaseKey(lease, found));
    }
    return found;
  }

  private static boolean reaches(Map.Entry<LeaseKey, byte[]> interval, byte[] key) {
    return interval.getValue() == OPEN || Arrays.compareUnsigned(key, interval.getValue()) <= 0;
  }
}
