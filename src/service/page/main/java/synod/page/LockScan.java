package synod.page;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.OptionalInt;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.model.KeyRange;
import synod.model.internal.AccessControl;
import synod.model.internal.Principal;
import synod.model.internal.Query;
import synod.model.internal.Selection;
import synod.model.recipe.StoredQueue;
import synod.store.ReadView;
import synod.store.mvcc.KeyVersion;
import synod.store.mvcc.RangeScan;
import synod.store.mvcc.ResumableIterator;

/**
 * Finds one page of the locks, semaphores and elections in a view, in the order of their prefixes.
 * It first looks among the keys that the caller may read for requests, and for keys without a lease
 * that would block one. It then selects the oldest keys of each queue. It reads no values, and
 * proceeds in the steps of the view's budget. Not thread-safe.
 *
 * <p>A queue is found only if the caller may read all of it, because any of its keys can decide who
 * holds.
 */
public final class LockScan {
  /** Maximum number of keys that are selected from one queue. */
  public static final int MAX_KEYS = 1000;

  /** Larger values are left out. No rule depends on such a value. */
  public static final int MAX_VALUE_BYTES = 1024;

  /** A page ends with the queue that takes it beyond this size, and a queue with such a key. */
  private static final long FULL_BYTES = 512 << 10;

  /** Upper bound for the JSON of a queue or a request, without its keys and values. */
  private static final int ENTRY_BYTES = 160;

  /**
   * @param oldest the queue's first keys, in creation order
   * @param count the number of all keys in the queue
   */
  record Found(StoredQueue queue, List<KeyVersion> oldest, long count) {}

  /** The start of a key of the index. It is no copy, so that long keys take no memory. */
  private record Prefix(byte[] key, int length) implements Comparable<Prefix> {
    @Override
    public int compareTo(Prefix other) {
      return Arrays.compareUnsigned(key, 0, length, other.key, 0, other.length);
    }

    byte[] bytes() {
      return Arrays.copyOf(key, length);
    }
  }

  private final ReadView view;
  private final Principal caller;
  private final Prefix after;
  private final int limit;
  private final Deque<KeyRange> unsearched;

  /** The lowest prefixes that are not in {@link #found}: one more than fit into the page. */
  private final NavigableSet<Prefix> prefixes = new TreeSet<>();

  private final List<Found> found = new ArrayList<>();
  private long bytes;

  /** The search of the first unsearched range; null before it begins. */
  private @Nullable ResumableIterator<KeyVersion> search;

  /** The selection from the queue with the first prefix; null before it begins. */
  private @Nullable OpenQueue open;

  /**
   * @param after the prefix of the previous page's last queue; empty for the first page
   * @param limit the maximum number of queues
   */
  LockScan(ReadView view, Principal caller, byte[] after, int limit) {
    this.view = view;
    this.caller = caller;
    this.after = new Prefix(after, after.length);
    this.limit = limit;
    unsearched = new ArrayDeque<>(view.access().permittedRanges(caller, false));
  }

  /** Does a bounded amount of work, and returns true once the page is complete. */
  boolean step() {
    while (!unsearched.isEmpty()) {
      if (!search(unsearched.getFirst())) {
        return false;
      }
      unsearched.removeFirst();
      search = null;
    }
    while (!prefixes.isEmpty() && found.size() < limit && bytes < FULL_BYTES) {
      open = open == null ? new OpenQueue(prefixes.getFirst().bytes()) : open;
      if (!open.select()) {
        return false;
      }
      prefixes.removeFirst();
      open = null;
    }
    return true;
  }

  private boolean search(KeyRange range) {
    if (search == null) {
      Query.Range rest =
          Query.Range.page(range, after.key(), 0, Selection.Content.KEYS, Query.Range.LATEST);
      search = view.keys().range(rest).iterator();
    }
    while (search.isReady()) {
      if (!search.hasNext()) {
        return true;
      }
      KeyVersion version = search.next();
      OptionalInt prefixLength =
          version.lease() == 0
              ? StoredQueue.blockedPrefixLength(version.key())
              : StoredQueue.prefixLength(version.key(), version.lease());
      prefixLength.ifPresent(length -> add(new Prefix(version.key(), length)));
    }
    return false;
  }

  private void add(Prefix prefix) {
    if (prefix.compareTo(after) > 0 && isReadable(prefix)) {
      prefixes.add(prefix);
      if (prefixes.size() > limit + 1) {
        prefixes.removeLast();
      }
    }
  }

  private boolean isReadable(Prefix prefix) {
    return view.access().authorize(caller, KeyRange.withPrefix(prefix.bytes()), false)
        == AccessControl.Verdict.ALLOWED;
  }

  List<Found> found() {
    return found;
  }

  /** Whether more queues follow the page. */
  boolean hasMore() {
    return !prefixes.isEmpty();
  }

  /** The size of the page, before its keys and values are encoded. */
  long bytes() {
    return bytes;
  }

  private final class OpenQueue {
    private final byte[] prefix;
    private final RangeScan scan;
    private final ResumableIterator<KeyVersion> keys;
    private final List<KeyVersion> oldest = new ArrayList<>();
    private long size;

    OpenQueue(byte[] prefix) {
      this.prefix = prefix;
      Selection.Bounds none = Selection.Bounds.NONE;
      Selection oldestFirst =
          new Selection(
              KeyRange.withPrefix(prefix),
              MAX_KEYS,
              Selection.SortTarget.CREATE_REVISION,
              false,
              none,
              none,
              Selection.Content.KEYS);
      scan = view.keys().range(new Query.Range(oldestFirst, Query.Range.LATEST));
      keys = scan.iterator();
    }

    /** Returns whether the queue has been added to the page. */
    boolean select() {
      while (keys.isReady()) {
        if (size >= FULL_BYTES || !keys.hasNext()) {
          found.add(new Found(StoredQueue.at(prefix), oldest, scan.count()));
          bytes += size + ENTRY_BYTES + 2L * prefix.length;
          return true;
        }
        KeyVersion key = keys.next();
        oldest.add(key);
        size += ENTRY_BYTES + key.key().length + Math.min(key.valueBytes(), MAX_VALUE_BYTES);
      }
      return false;
    }
  }
}
