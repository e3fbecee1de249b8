package synod.store.mvcc;

import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import synod.model.KeyValue;
import synod.model.KvLimits;
import synod.model.Query;
import synod.model.Selection;
import synod.store.backend.OrderedStore;
import synod.store.backend.StoreKeys;

/** Reads ranges of committed keys, as of any revision that can be read. */
public final class Ranges {
  /** Approximate limit on the bytes of records that one query reads. */
  private static final long MAX_READ_BYTES = 4L * 1024 * 1024;

  /** Added to a record's size, so that small ones count too. */
  private static final int OVERHEAD_BYTES = 100;

  private final OrderedStore store;
  private final History history;

  public Ranges(OrderedStore store, History history) {
    this.store = store;
    this.history = history;
  }

  /**
   * @param revision the store's
   */
  public Query.Answer read(Query.Range query, long revision) {
    long at = query.revision() == Query.Range.PRESENT ? revision : query.revision();
    long oldest = history.oldestReadable();
    if (query.changes() != Query.Range.ALL_CHANGES) {
      // It needs the changes of the revision itself, which are gone once that is compacted.
      oldest++;
    }
    if (at < oldest || at > revision) {
      return new Query.Unreadable(oldest, revision);
    }
    Query.Range exact = new Query.Range(query.selection(), at, query.changes(), query.maxBytes());
    try (PastVersions past = new PastVersions(store)) {
      Page page = new Page(query.selection(), query.maxBytes());
      byte[] next =
          query.selection().range().isOneKey()
              ? readOne(exact, past, page)
              : read(exact, past, page);
      if (page.isTooLarge) {
        return new Query.LargeValue(revision);
      }
      return new Query.RangeAnswer(page.entries(), page.more, page.count, next, at, revision);
    }
  }

  /** A single key is often in memory, which a scan doesn't know. */
  private byte[] readOne(Query.Range query, PastVersions past, Page page) {
    byte[] key = query.selection().range().key();
    byte[] latest = store.get(StoreKeys.key(key));
    KeyRecord version = latest == null ? null : version(past, key, latest, query);
    if (version != null) {
      page.add(key, version);
    }
    return null;
  }

  /** Returns the key from which to go on; null if there is none. */
  private byte[] read(Query.Range query, PastVersions past, Page page) {
    byte[] from = StoreKeys.key(query.selection().range().key());
    byte[] to = StoreKeys.behind(query.selection().range());
    if (Arrays.compareUnsigned(from, to) >= 0) {
      return null;
    }
    long read = 0;
    try (OrderedStore.Cursor cursor = store.scan(from, to)) {
      while (cursor.next()) {
        byte[] key = StoreKeys.clientKey(cursor.key());
        if (read + page.read + past.bytesRead() > MAX_READ_BYTES) {
          return key;
        }
        byte[] latest = cursor.value();
        read += latest.length + OVERHEAD_BYTES;
        KeyRecord version = version(past, key, latest, query);
        if (version != null && !page.add(key, version)) {
          return key;
        }
      }
    }
    return null;
  }

  private static KeyRecord version(
      PastVersions past, byte[] key, byte[] latest, Query.Range query) {
    return past.at(key, KeyRecord.decode(latest), query.revision(), query.changes());
  }

  /** The first keys in the order of a selection. */
  private final class Page {
    private final Selection selection;
    private final int maxBytes;
    private final boolean hasValues;
    private final TreeSet<KeyValue> first;
    private boolean isTooLarge;
    private boolean more;
    private long count;
    private long bytes;

    /** The bytes of all values that were looked at. */
    private long read;

    Page(Selection selection, int maxBytes) {
      this.selection = selection;
      this.maxBytes = maxBytes;
      this.hasValues =
          selection.content() == Selection.Content.ALL
              || selection.order() == Selection.Order.VALUE;
      this.first = new TreeSet<>(selection.comparator());
    }

    /** Whether there was room for the next key; if not, this is as it was before. */
    boolean add(byte[] key, KeyRecord version) {
      boolean matches =
          selection.content() != Selection.Content.COUNT
              && selection.modified().contain(version.modRevision())
              && selection.created().contain(version.createRevision());
      boolean isLast = selection.order() == Selection.Order.KEY && !selection.descending();
      if (!matches || (isLast && selection.limit() > 0 && first.size() == selection.limit())) {
        more |= matches;
        count++;
        return true;
      }
      long least = key.length + (hasValues ? version.valueBytes() : 0) + OVERHEAD_BYTES;
      if (bytes + (long) first.size() * OVERHEAD_BYTES + least > maxBytes) {
        isTooLarge = true;
        return false;
      }
      KeyValue entry = hasValues ? version.of(key, store::get) : version.withoutValue(key);
      read += entry.value().length;
      first.add(entry);
      bytes += size(entry);
      KeyValue cut =
          selection.limit() > 0 && first.size() > selection.limit() ? first.pollLast() : null;
      bytes -= cut == null ? 0 : size(cut);
      if (bytes > KvLimits.MAX_PAGE_BYTES && first.size() > 1) {
        first.remove(entry);
        bytes -= size(entry);
        if (cut != null) {
          first.add(cut);
          bytes += size(cut);
        }
        return false;
      }
      more |= cut != null;
      count++;
      return true;
    }

    private static long size(KeyValue entry) {
      return entry.key().length + entry.value().length;
    }

    List<KeyValue> entries() {
      return List.copyOf(first);
    }
  }
}
