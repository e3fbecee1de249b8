package synod.store.mvcc;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.ListIterator;
import org.jspecify.annotations.Nullable;
import synod.model.KeyValue;
import synod.model.internal.Query;
import synod.model.internal.ReadPart;
import synod.model.internal.Selection;

/**
 * Retrieves the data that the steps of an applied transaction read, one page at a time. The
 * contents of each page are determined from metadata before any values are loaded. A read whose
 * data is no longer stored produces no {@link ReadPart}.
 *
 * <p>Not thread-safe; may block on disk I/O.
 */
public final class TransactionReads {
  /**
   * Bytes added to the size of each entry and each part, so that the page size limit also bounds
   * the number of small entries and parts.
   */
  private static final int OVERHEAD_BYTES = 100;

  private static final byte[] NO_VALUE = {};

  private final KeySpace keys;
  private final ListIterator<Query.Range> queries;
  private final List<Planned> page = new ArrayList<>();
  private long pageBytes;

  /** The remaining keys of the current query; null between queries. */
  private @Nullable Iterator<KeyVersion> rest;

  private boolean withValues;

  private record Planned(int read, List<KeyVersion> versions, boolean withValues, boolean isLast) {}

  /**
   * @param queries from {@link synod.model.internal.TransactionAnalysis#reads}
   */
  public TransactionReads(KeySpace keys, List<Query.Range> queries) {
    this.keys = keys;
    this.queries = queries.listIterator();
  }

  /**
   * Adds entries to the planned page until it reaches the given size or no entries remain, and
   * returns the page's size.
   */
  public long plan(long targetBytes) {
    while (pageBytes < targetBytes && !isLast()) {
      if (rest != null) {
        planPart(rest, targetBytes);
      } else {
        Query.Range query = queries.next();
        withValues = query.selection().content() == Selection.Content.ALL;
        rest = keys.has(query) ? keys.range(query).iterator() : null;
      }
    }
    return pageBytes;
  }

  private void planPart(Iterator<KeyVersion> remaining, long targetBytes) {
    List<KeyVersion> versions = new ArrayList<>();
    while (pageBytes < targetBytes && remaining.hasNext()) {
      KeyVersion next = remaining.next();
      versions.add(next);
      pageBytes += OVERHEAD_BYTES + next.key().length + (withValues ? next.valueBytes() : 0L);
    }
    pageBytes += OVERHEAD_BYTES;
    rest = remaining.hasNext() ? remaining : null;
    page.add(new Planned(queries.previousIndex(), versions, withValues, rest == null));
  }

  /** Whether the planned page is the last one. */
  public boolean isLast() {
    return rest == null && !queries.hasNext();
  }

  /** Reads the planned page. */
  public List<ReadPart> read() {
    List<ReadPart> parts = page.stream().map(this::read).toList();
    page.clear();
    pageBytes = 0;
    return parts;
  }

  private ReadPart read(Planned part) {
    List<KeyValue> entries = new ArrayList<>();
    for (KeyVersion version : part.versions()) {
      entries.add(part.withValues() ? keys.keyValue(version) : version.with(NO_VALUE));
    }
    return new ReadPart(part.read(), entries, part.isLast());
  }
}
