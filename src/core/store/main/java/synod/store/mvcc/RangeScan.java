package synod.store.mvcc;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.model.internal.Selection;

/**
 * Iterates over the keys that match a {@link Selection} at one point in history, honoring the
 * selection's sort order and limit. Values are read only when sorting by value. The scan may be
 * iterated more than once, for example first to compute the length of a response.
 *
 * <p>All work proceeds in the steps of the key space's {@link StepBudget}. In key order, the index
 * yields one page of keys at a time. Any other order takes one pass over the range and a {@link
 * KeySort}, whose memory the pace must grant.
 *
 * <p>Invariant: apart from its iterators, a scan retains at most one version, or references to the
 * index's keys for one page. No budget counts them, and a transaction has a scan for each of its
 * ranges.
 *
 * <p>Not thread-safe; may block on disk I/O.
 */
public final class RangeScan implements Iterable<KeyVersion> {
  private static final int PAGE = 64;

  /** The cost of finding a key in the index, in the units of {@link ScanBudget}. */
  private static final int LOOKUP_UNITS = 4;

  private final MvccView keys;
  private final KeyIndex index;
  private final Selection selection;
  private final HistoryPosition asOf;
  private final StepBudget stepBudget;
  private final byte[] from;
  private final byte @Nullable [] to;
  private final long limit;

  /**
   * The selected keys, cached for later iterations because most ranges are short. Null until they
   * are known, and if they exceed one page.
   */
  private byte @Nullable [][] cached;

  /** The selected version, if {@link #cached} has exactly one key. */
  private @Nullable KeyVersion only;

  private long count;
  private boolean isCounted;

  /** The last key that was counted individually; null if there is none. */
  private byte @Nullable [] countedUpTo;

  /** The pass that counts the keys within the revision bounds; null until it is needed. */
  private @Nullable Pass matching;

  private long matches;

  RangeScan(MvccView keys, KeyIndex index, Selection selection, HistoryPosition asOf) {
    this.keys = keys;
    this.index = index;
    this.selection = selection;
    this.asOf = asOf;
    this.stepBudget = keys.stepBudget();
    this.from = selection.range().key();
    this.to = KeyIndex.end(selection.range());
    this.limit = selection.limit() == 0 ? Long.MAX_VALUE : selection.limit();
  }

  /** Computes {@link #count} and {@link #more}. Returns false if that needs another step. */
  public boolean summarize() {
    if (!advanceCount()) {
      return false;
    }
    if (!exceedsLimit() || !isFiltered() || matches > limit) {
      return true;
    }
    matching = matching == null ? new Pass(false) : matching;
    return matching.advance(version -> ++matches <= limit) || matches > limit;
  }

  /** The number of keys in the range, regardless of the limit and the revision bounds. */
  public long count() {
    require(advanceCount());
    return count;
  }

  /** Whether the limit excludes any key; always false if only the count is selected. */
  public boolean more() {
    require(summarize());
    return exceedsLimit() && (!isFiltered() || matches > limit);
  }

  private static void require(boolean isDone) {
    if (!isDone) {
      throw new IllegalStateException("the scan needs another step");
    }
  }

  private boolean exceedsLimit() {
    return selection.content() != Selection.Content.COUNT && count > limit;
  }

  private boolean isFiltered() {
    return !selection.modified().equals(Selection.Bounds.NONE)
        || !selection.created().equals(Selection.Bounds.NONE);
  }

  private boolean advanceCount() {
    if (isCounted || stepBudget.isStepOver()) {
      return isCounted;
    }
    if (selection.range().isOneKey()) {
      KeyVersion latest = index.get(from);
      if (latest != null) {
        count(latest);
      }
      isCounted = true;
    } else {
      byte[] low = countedUpTo == null ? from : KeyIndex.successor(countedUpTo);
      isCounted = index.count(low, to, asOf.completed(), live -> count += live, this::count);
    }
    return isCounted;
  }

  private boolean count(KeyVersion latest) {
    stepBudget.spend(latest.createRevision() <= asOf.completed() ? 1 : cost(latest));
    count += keys.existed(latest, asOf) ? 1 : 0;
    countedUpTo = latest.key();
    return !stepBudget.isStepOver();
  }

  /** The cost of finding a key's version at the scan's point in history. */
  private long cost(KeyVersion latest) {
    return asOf.includes(latest) ? 1 : ScanBudget.ofValue(latest.key().length);
  }

  /** Returns the version of a key that this scan has selected. */
  KeyVersion versionOf(byte[] key) {
    KeyVersion latest = requireNonNull(index.get(key));
    stepBudget.spend(LOOKUP_UNITS + cost(latest));
    return requireNonNull(keys.at(latest, asOf));
  }

  private byte[] valueOf(byte[] key) {
    KeyVersion version = versionOf(key);
    stepBudget.spend(ScanBudget.ofValue(version.valueBytes()));
    return keys.value(version);
  }

  @Override
  public ResumableIterator<KeyVersion> iterator() {
    return new Cursor();
  }

  /** One pass over the range in key order, which can be suspended after any key. */
  private final class Pass {
    private final boolean descending;

    /** The last key that was visited; null if there is none. */
    private byte @Nullable [] last;

    private boolean isDone;

    Pass(boolean descending) {
      this.descending = descending;
    }

    /**
     * Visits the next versions that are within the revision bounds, until the visitor returns false
     * or the step is over. Returns whether the pass has reached the end of the range.
     */
    boolean advance(Predicate<KeyVersion> visitor) {
      if (!isDone && !stepBudget.isStepOver()) {
        stepBudget.spend(LOOKUP_UNITS);
        isDone =
            index.visit(
                last == null || descending ? from : KeyIndex.successor(last),
                last == null || !descending ? to : last,
                descending,
                asOf.completed(),
                latest -> visit(latest, visitor) && !stepBudget.isStepOver());
      }
      return isDone;
    }

    private boolean visit(KeyVersion latest, Predicate<KeyVersion> visitor) {
      last = latest.key();
      stepBudget.spend(cost(latest));
      KeyVersion version = keys.at(latest, asOf);
      return version == null
          || !selection.modified().contains(version.modRevision())
          || !selection.created().contains(version.createRevision())
          || visitor.test(version);
    }
  }

  private final class Cursor implements ResumableIterator<KeyVersion> {
    private final boolean isInKeyOrder =
        selection.sortTarget() == Selection.SortTarget.KEY || selection.range().isOneKey();
    private final Pass pass = new Pass(isInKeyOrder && selection.descending());
    private final byte @Nullable [][] known = cached;
    private final List<KeyVersion> page = new ArrayList<>();

    /** Null before the sort has its memory, and again once all of its keys have been found. */
    private @Nullable KeySort sort;

    /** The position of the next element in the page. */
    private int next;

    /** The number of keys in this page and all earlier pages. */
    private int found;

    private boolean isLastPage = selection.content() == Selection.Content.COUNT;
    private boolean isPageComplete = isLastPage;

    @Override
    public boolean isReady() {
      if (isPageComplete && next == page.size() && !isLastPage) {
        page.clear();
        next = 0;
        isPageComplete = false;
      }
      if (!isPageComplete) {
        isLastPage = known != null ? fill(known) : isInKeyOrder ? fillInKeyOrder() : fillSorted();
        isPageComplete = isLastPage || page.size() == PAGE;
        if (isLastPage && found == page.size() && known == null) {
          cached = page.stream().map(KeyVersion::key).toArray(byte[][]::new);
          only = found == 1 ? page.get(0) : null;
        }
      }
      return isPageComplete;
    }

    // Each of these methods adds to the page, and returns whether no keys remain.

    private boolean fill(byte[][] all) {
      while (found < all.length && !stepBudget.isStepOver()) {
        add(only == null ? versionOf(all[found]) : only);
      }
      return found == all.length;
    }

    private boolean fillInKeyOrder() {
      return pass.advance(this::add) || found == limit;
    }

    private boolean fillSorted() {
      if (!advanceCount()) {
        return false;
      }
      int capacity = (int) Math.min(limit, count);
      if (capacity == 0) {
        return true;
      }
      if (sort == null) {
        if (!stepBudget.tryReserve(KeySort.bytes(selection, capacity, stepBudget))) {
          return false;
        }
        sort = new KeySort(selection, capacity, RangeScan.this::valueOf, stepBudget);
      }
      return fillFrom(sort);
    }

    private boolean fillFrom(KeySort sorting) {
      Predicate<KeyVersion> collect =
          version -> {
            sorting.add(version);
            return true;
          };
      if (!pass.advance(collect) || !sorting.finish()) {
        return false;
      }
      while (found < sorting.size() && page.size() < PAGE && !stepBudget.isStepOver()) {
        add(versionOf(sorting.key(found)));
      }
      sort = found < sorting.size() ? sorting : null;
      return sort == null;
    }

    /** Returns whether the page can take another key. */
    private boolean add(KeyVersion version) {
      page.add(version);
      return ++found < limit && page.size() < PAGE;
    }

    @Override
    public boolean hasNext() {
      require(isReady());
      return next < page.size();
    }

    @Override
    public KeyVersion next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      return page.get(next++);
    }
  }
}
