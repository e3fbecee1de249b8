package synod.model.internal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.model.KeyRange;

/**
 * A set of keys, represented by the smallest possible number of ranges. The ranges are sorted and
 * disjoint, and none uses the {@linkplain KeyRange#isOneKey single-key form}.
 */
record KeyRangeSet(List<KeyRange> ranges) {
  private static final KeyRangeSet NONE = new KeyRangeSet(List.of());

  /** The set of all keys that the selected grants cover. */
  static KeyRangeSet of(
      List<AccessControl.Grant> grants, Predicate<AccessControl.Grant> isSelected) {
    // Avoid streams here: this method runs for each decoded role, and streams would allocate far
    // more memory than the role itself needs.
    List<KeyRange> sorted = new ArrayList<>();
    for (AccessControl.Grant grant : grants) {
      if (isSelected.test(grant) && !grant.range().isEmpty()) {
        sorted.add(withEnd(grant.range()));
      }
    }
    return merge(sorted);
  }

  /** The set of all keys that are in any of the given sets. */
  static KeyRangeSet union(List<KeyRangeSet> sets) {
    List<KeyRange> all = new ArrayList<>();
    sets.forEach(set -> all.addAll(set.ranges));
    return merge(all);
  }

  /** Sorts the given list. */
  private static KeyRangeSet merge(List<KeyRange> sorted) {
    if (sorted.isEmpty()) {
      return NONE;
    }
    sorted.sort(Comparator.comparing(KeyRange::key, Arrays::compareUnsigned));
    List<KeyRange> merged = new ArrayList<>();
    for (KeyRange next : sorted) {
      KeyRange last = merged.isEmpty() ? null : merged.get(merged.size() - 1);
      if (last == null || !reaches(last.end(), next.key())) {
        merged.add(next);
      } else if (isBehind(next.end(), last.end())) {
        merged.set(merged.size() - 1, new KeyRange(last.key(), next.end()));
      }
    }
    return new KeyRangeSet(List.copyOf(merged));
  }

  /** Returns the same range with an explicit end, even if it contains only one key. */
  private static KeyRange withEnd(KeyRange range) {
    return range.isOneKey()
        ? new KeyRange(range.key(), Arrays.copyOf(range.key(), range.key().length + 1))
        : range;
  }

  private static boolean reaches(byte[] end, byte[] key) {
    return isOpen(end) || Arrays.compareUnsigned(end, key) >= 0;
  }

  /** Whether the range end {@code end} is greater than the range end {@code other}. */
  static boolean isBehind(byte[] end, byte[] other) {
    return !isOpen(other) && (isOpen(end) || Arrays.compareUnsigned(end, other) > 0);
  }

  static boolean isOpen(byte[] end) {
    return end.length == 1 && end[0] == 0;
  }

  /** Whether the set has all keys of a range. Of an empty range, it must have the first key. */
  boolean covers(KeyRange range) {
    byte[] end = endFrom(range.key());
    return end != null && (range.isOneKey() || !isBehind(range.end(), end));
  }

  /** Returns the end of the range that contains a key, or null if no range does. */
  byte @Nullable [] endFrom(byte[] key) {
    int low = 0;
    int high = ranges.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (Arrays.compareUnsigned(ranges.get(middle).key(), key) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low > 0 && ranges.get(low - 1).contains(key) ? ranges.get(low - 1).end() : null;
  }
}
