package synod.store.mvcc;

import static java.util.Objects.requireNonNull;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.PriorityQueue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.model.internal.Selection;

/**
 * Iterates over the keys that match a {@link Selection} at one point in history, honoring the
 * selection's sort order and limit. Values are read only when sorting by value. The scan may be
 * iterated more than once, for example first to compute the length of a response.
 *
 * <p>Memory use is bounded regardless of the size of the range, because keys are found one page at
 * a time. In key order, the index yields the next page directly. In any other order, each page
 * requires a pass over the whole range to find the keys that follow the previous page.
 *
 * <p>Invariant: a page that is long or cached holds only references to the index's keys. No budget
 * counts the pages, and a transaction has a scan for each of its ranges.
 *
 * <p>Not thread-safe; may block on disk I/O.
 */
public final class RangeScan implements Iterable<KeyVersion> {
  private static final int PAGE_IN_KEY_ORDER = 64;
  private static final int SORTED_PAGE = 8192;
  private static final int MAX_CACHED_PAGE = 64;

  /**
   * Number of leading bytes of each value that are kept in memory when sorting by value. The full
   * values are read again to break ties.
   */
  private static final int VALUE_PREFIX_BYTES = 128;

  private static final byte[] NO_PREFIX = {};

  private final KeySpace keys;
  private final KeyIndex index;
  private final Selection selection;
  private final Moment moment;
  private final byte[] from;
  private final byte @Nullable [] to;
  private final long limit;

  /**
   * The first page, cached for later iterations because most ranges are short. Null until it is
   * needed, and if it is long, because a transaction retains the scans of all its ranges.
   */
  private @Nullable List<KeyVersion> firstPage;

  private long count = -1;

  RangeScan(KeySpace keys, KeyIndex index, Selection selection, Moment moment) {
    this.keys = keys;
    this.index = index;
    this.selection = selection;
    this.moment = moment;
    this.from = selection.range().key();
    this.to = KeyIndex.end(selection.range());
    this.limit = selection.limit() == 0 ? Long.MAX_VALUE : selection.limit();
  }

  /** The number of keys in the range, regardless of the limit and the revision bounds. */
  public long count() {
    if (count < 0) {
      count =
          selection.range().isOneKey()
              ? countOne()
              : index.count(from, to, moment.completed(), latest -> keys.existed(latest, moment));
    }
    return count;
  }

  private long countOne() {
    KeyVersion latest = index.get(from);
    return latest != null && keys.existed(latest, moment) ? 1 : 0;
  }

  /** Whether the limit excludes any key; always false if only the count is selected. */
  public boolean more() {
    if (selection.content() == Selection.Content.COUNT || count() <= limit) {
      return false;
    }
    boolean isFiltered =
        !selection.modified().equals(Selection.Bounds.NONE)
            || !selection.created().equals(Selection.Bounds.NONE);
    long[] matches = {0};
    return !isFiltered || !visit(from, to, false, version -> ++matches[0] <= limit);
  }

  @Override
  public Iterator<KeyVersion> iterator() {
    if (selection.content() == Selection.Content.COUNT) {
      return Collections.emptyIterator();
    }
    List<KeyVersion> first = firstPage == null ? page(null, limit) : firstPage;
    if (firstPage == null && first.size() <= MAX_CACHED_PAGE) {
      firstPage = byKey(first);
    }
    return new Iterator<>() {
      private List<KeyVersion> page = first;
      private int next;
      private long left = limit;

      @Override
      public boolean hasNext() {
        if (next == pageSize() && left > 0) {
          page = page(page.get(next - 1), left);
          next = 0;
        }
        return next < page.size();
      }

      @Override
      public KeyVersion next() {
        if (!hasNext()) {
          throw new NoSuchElementException();
        }
        left--;
        return page.get(next++);
      }
    };
  }

  private int pageSize() {
    return selection.sortTarget() == Selection.SortTarget.KEY ? PAGE_IN_KEY_ORDER : SORTED_PAGE;
  }

  /**
   * Returns the next page of keys.
   *
   * @param last the last key of the preceding page; null for the first page
   */
  private List<KeyVersion> page(@Nullable KeyVersion last, long left) {
    int size = (int) Math.min(left, pageSize());
    if (selection.sortTarget() != Selection.SortTarget.KEY) {
      return sortedPage(last == null ? null : candidate(last), size);
    }
    boolean descending = selection.descending();
    List<KeyVersion> page = new ArrayList<>();
    visit(
        last == null || descending ? from : KeyIndex.successor(last.key()),
        last == null || !descending ? to : last.key(),
        descending,
        version -> page.add(version) && page.size() < size);
    return page;
  }

  private record Candidate(KeyVersion version, byte[] valuePrefix) {}

  private List<KeyVersion> sortedPage(@Nullable Candidate last, int size) {
    Comparator<Candidate> order = this::compare;
    PriorityQueue<Candidate> first = new PriorityQueue<>(order.reversed());
    visit(
        from,
        to,
        false,
        version -> {
          Candidate next = candidate(version);
          if ((first.size() < size || compare(next, first.element()) < 0)
              && (last == null || compare(next, last) > 0)) {
            first.add(next);
            if (first.size() > size) {
              first.remove();
            }
          }
          return true;
        });
    return byKey(first.stream().sorted(order).map(Candidate::version).toList());
  }

  /** Returns an equal list that retains only the keys, and finds each version again on demand. */
  private List<KeyVersion> byKey(List<KeyVersion> page) {
    if (page.size() <= 1) {
      return page;
    }
    byte[][] names = page.stream().map(KeyVersion::key).toArray(byte[][]::new);
    return new AbstractList<>() {
      @Override
      public KeyVersion get(int at) {
        return requireNonNull(keys.at(requireNonNull(index.get(names[at])), moment));
      }

      @Override
      public int size() {
        return names.length;
      }
    };
  }

  private Candidate candidate(KeyVersion version) {
    if (selection.sortTarget() != Selection.SortTarget.VALUE) {
      return new Candidate(version, NO_PREFIX);
    }
    int length = Math.min(version.valueBytes(), VALUE_PREFIX_BYTES);
    return new Candidate(version, Arrays.copyOf(keys.value(version), length));
  }

  /**
   * Compares keys in the same order as {@link Selection#comparator}. Ties are broken by ascending
   * key order.
   */
  private int compare(Candidate one, Candidate other) {
    KeyVersion a = one.version();
    KeyVersion b = other.version();
    int order =
        switch (selection.sortTarget()) {
          case KEY -> Arrays.compareUnsigned(a.key(), b.key());
          case VERSION -> Long.compare(a.version(), b.version());
          case CREATE_REVISION -> Long.compare(a.createRevision(), b.createRevision());
          case MOD_REVISION -> Long.compare(a.modRevision(), b.modRevision());
          case VALUE -> Arrays.compareUnsigned(one.valuePrefix(), other.valuePrefix());
        };
    if (order == 0 && one.valuePrefix().length == VALUE_PREFIX_BYTES) {
      order = Arrays.compareUnsigned(keys.value(a), keys.value(b));
    }
    if (order == 0) {
      return Arrays.compareUnsigned(a.key(), b.key());
    }
    return selection.descending() ? -order : order;
  }

  /** Visits the key versions at the scan's point in history that are within the revision bounds. */
  private boolean visit(
      byte[] low, byte @Nullable [] high, boolean descending, Predicate<KeyVersion> visitor) {
    return index.visit(
        low,
        high,
        descending,
        moment.completed(),
        latest -> {
          KeyVersion version = keys.at(latest, moment);
          return version == null
              || !selection.modified().contains(version.modRevision())
              || !selection.created().contains(version.createRevision())
              || visitor.test(version);
        });
  }
}
