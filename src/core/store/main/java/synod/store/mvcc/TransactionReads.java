package synod.store.mvcc;

import java.util.ArrayList;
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

  private final MvccView keys;
  private final ListIterator<Query.Range> queries;
  private final List<Planned> page = new ArrayList<>();
  private long pageBytes;

  /** The entries of the current query that are not yet part of the page. */
  private final List<KeyVersion> part = new ArrayList<>();

  private long partBytes;

  /** The remaining keys of the current query; null between queries. */
  private @Nullable ResumableIterator<KeyVersion> rest;

  private boolean withValues;

  private record Planned(int read, List<KeyVersion> versions, boolean withValues, boolean isLast) {}

  /**
   * @param queries from {@link synod.model.internal.TransactionAnalysis#reads}
   */
  public TransactionReads(MvccView keys, List<Query.Range> queries) {
    this.keys = keys;
    this.queries = queries.listIterator();
  }

  /**
   * Adds entries to the planned page until it reaches the given size or no entries remain. Returns
   * false if that needs another step of the key space's {@link StepBudget}.
   */
  public boolean plan(long targetBytes) {
    while (pageBytes < targetBytes && !isLast()) {
      if (rest == null) {
        Query.Range query = queries.next();
        withValues = query.selection().content() == Selection.Content.ALL;
        rest = keys.has(query) ? keys.range(query).iterator() : null;
      } else if (!planPart(rest, targetBytes)) {
        return false;
      }
    }
    return true;
  }

  private boolean planPart(ResumableIterator<KeyVersion> remaining, long targetBytes) {
    while (remaining.isReady()) {
      if (pageBytes + partBytes >= targetBytes || !remaining.hasNext()) {
        rest = remaining.hasNext() ? remaining : null;
        page.add(new Planned(queries.previousIndex(), List.copyOf(part), withValues, rest == null));
        pageBytes += partBytes + OVERHEAD_BYTES;
        part.clear();
        partBytes = 0;
        return true;
      }
      KeyVersion next = remaining.next();
      part.add(next);
      partBytes += OVERHEAD_BYTES + next.key().length + (withValues ? next.valueBytes() : 0L);
    }
    return false;
  }

  /** The size of the planned page. */
  public long bytes() {
    return pageBytes;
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

  private ReadPart read(Planned planned) {
    List<KeyValue> entries = new ArrayList<>();
    for (KeyVersion version : planned.versions()) {
      entries.add(planned.withValues() ? keys.keyValue(version) : version.with(NO_VALUE));
    }
    return new ReadPart(planned.read(), entries, planned.isLast());
  }
}
