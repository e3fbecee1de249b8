package synod.store.mvcc;

import java.util.ArrayList;
import java.util.List;
import synod.model.KeyChange;
import synod.model.internal.KvLimits;
import synod.model.internal.Query;

/** Answers queries about keys, one page per query. Out-of-range limits are clamped. */
public final class KeyQueries {
  /**
   * Bytes added to the size of each entry, so that the page size limit also bounds the number of
   * small entries.
   */
  static final int ENTRY_OVERHEAD_BYTES = 100;

  /** The approximate maximum number of changes that one query scans, whether or not they match. */
  private static final int MAX_SCANNED_CHANGES = 20_000;

  private KeyQueries() {}

  public static Query.Answer get(MvccView keys, Query.Get query) {
    KeyVersion found = keys.get(query.key());
    return new Query.KeyAnswer(found == null ? null : keys.keyValue(found), keys.revision());
  }

  static long size(KeyVersion version, boolean hasValue) {
    return ENTRY_OVERHEAD_BYTES + version.key().length + (hasValue ? version.valueBytes() : 0L);
  }

  /**
   * Returns a page of changes, which may end inside a revision. The first change is included
   * regardless of its size.
   */
  public static Query.ChangesAnswer changes(MvccView keys, Query.ListChanges query) {
    long from = Math.max(1, query.from());
    List<KeyChange> changes = new ArrayList<>();
    if (from <= keys.compactedThrough() || from > keys.revision()) {
      return new Query.ChangesAnswer(
          changes, from, query.position(), keys.compactedThrough(), keys.revision());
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
              keys.compactedThrough(),
              keys.revision());
        }
        if (matches) {
          KeyChange found = keys.keyChange(version);
          changes.add(previous == null ? found : found.withPrevious(keys.keyValue(previous)));
        }
      }
    }
    return new Query.ChangesAnswer(
        changes, keys.revision() + 1, keys.compactedThrough(), keys.revision());
  }
}
