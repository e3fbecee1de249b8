package synod.store.mvcc;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.model.KeyChange;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.internal.KvLimits;
import synod.model.internal.Query;
import synod.model.internal.Selection;
import synod.model.internal.Selection.SortTarget;

/** Answers queries about keys, one page per query. Out-of-range limits are clamped. */
public final class KeyQueries {
  /**
   * Bytes added to the size of each entry, so that the page size limit also bounds the number of
   * small entries.
   */
  private static final int ENTRY_OVERHEAD_BYTES = 100;

  /** The approximate maximum number of changes that one query scans, whether or not they match. */
  private static final int MAX_SCANNED_CHANGES = 20_000;

  private static final byte[] NO_VALUE = {};

  private KeyQueries() {}

  public static Query.Answer get(KeySpace keys, Query.Get query) {
    KeyVersion found = keys.get(query.key());
    return new Query.KeyAnswer(found == null ? null : keys.keyValue(found), keys.revision());
  }

  /** Reads from disk only for the compacted revision itself. */
  private static boolean isReadable(KeySpace keys, long at) {
    return at <= keys.revision()
        && (at > keys.compacted() || (at == keys.compacted() && at >= keys.oldestReadable()));
  }

  /** Returns the whole range if it fits in one page; otherwise returns the first page. */
  public static Query.Answer range(KeySpace keys, Query.Range query) {
    long at = query.revision() == Query.Range.PRESENT ? keys.revision() : query.revision();
    // A read within a transaction needs the changes made in the transaction's revision. Those
    // changes are discarded when the revision is compacted.
    int earlier = query.changes() == Query.Range.ALL_CHANGES ? 0 : 1;
    if (at > keys.revision() || !isReadable(keys, at - earlier)) {
      return new Query.Unreadable(keys.oldestReadable() + earlier, keys.revision());
    }
    Selection selection = query.selection();
    boolean hasValues =
        selection.content() == Selection.Content.ALL || selection.sortTarget() == SortTarget.VALUE;
    Function<Selection, RangeScan> scanOf =
        part -> keys.range(new Query.Range(part, at, query.changes()));
    RangeScan scan = scanOf.apply(selection);
    byte[] next = firstBeyond(scan, hasValues);
    if (next != null) {
      // The keys that overflow a page in one order also overflow it in key order, without a limit.
      next = requireNonNull(firstBeyond(scanOf.apply(inKeyOrder(selection, 0)), hasValues));
      scan = scanOf.apply(before(next, selection));
    }
    List<KeyValue> entries = new ArrayList<>();
    for (KeyVersion version : scan) {
      entries.add(hasValues ? keys.keyValue(version) : version.with(NO_VALUE));
    }
    return new Query.RangeAnswer(entries, scan.more(), scan.count(), next, at, keys.revision());
  }

  /** The first key that does not fit in a page; null if all fit. The first key always fits. */
  private static byte @Nullable [] firstBeyond(RangeScan scan, boolean hasValues) {
    long bytes = 0;
    for (KeyVersion version : scan) {
      if (bytes > 0 && bytes + size(version, hasValues) > KvLimits.MAX_PAGE_BYTES) {
        return version.key();
      }
      bytes += size(version, hasValues);
    }
    return null;
  }

  private static long size(KeyVersion version, boolean hasValue) {
    return ENTRY_OVERHEAD_BYTES + version.key().length + (hasValue ? version.valueBytes() : 0L);
  }

  private static Selection inKeyOrder(Selection of, int limit) {
    return new Selection(
        of.range(), limit, SortTarget.KEY, false, of.modified(), of.created(), of.content());
  }

  private static Selection before(byte[] end, Selection of) {
    KeyRange part = new KeyRange(of.range().key(), end);
    return new Selection(
        part,
        of.limit(),
        of.sortTarget(),
        of.descending(),
        of.modified(),
        of.created(),
        of.content());
  }

  /**
   * Returns a page of changes, which may end inside a revision. The first change is included
   * regardless of its size.
   */
  public static Query.ChangesAnswer changes(KeySpace keys, Query.ListChanges query) {
    long from = Math.max(1, query.from());
    List<KeyChange> changes = new ArrayList<>();
    if (from <= keys.compacted() || from > keys.revision()) {
      return new Query.ChangesAnswer(
          changes, from, query.position(), keys.compacted(), keys.revision());
    }
    int limit = Math.max(1, Math.min(query.limit(), KvLimits.MAX_LIST_LIMIT));
    long bytes = 0;
    int scanned = 0;
    try (ChangeCursor cursor = keys.changes(from, Math.max(0, query.position()))) {
      for (Change change = cursor.next(); change != null; change = cursor.next()) {
        KeyVersion version = change.version();
        boolean matches = query.keys().contains(version.key());
        KeyVersion previous = matches && query.wantPrevious() ? change.previous() : null;
        bytes += previous == null ? 0 : size(previous, true);
        bytes += matches ? version.key().length + version.valueBytes() : 0;
        boolean isFull =
            matches
                && !changes.isEmpty()
                && (changes.size() >= limit || bytes > KvLimits.MAX_PAGE_BYTES);
        if (isFull || scanned++ >= MAX_SCANNED_CHANGES) {
          return new Query.ChangesAnswer(
              changes,
              version.modRevision(),
              version.position(),
              keys.compacted(),
              keys.revision());
        }
        if (matches) {
          KeyChange found = keys.keyChange(version);
          changes.add(previous == null ? found : found.withPrevious(keys.keyValue(previous)));
        }
      }
    }
    return new Query.ChangesAnswer(changes, keys.revision() + 1, keys.compacted(), keys.revision());
  }
}
