package synod.store.mvcc;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.internal.KvLimits;
import synod.model.internal.Query;
import synod.model.internal.Selection;
import synod.model.internal.Selection.SortTarget;

/**
 * Answers a range query with at most one page. If the selected keys do not fit, the answer covers
 * only the first part of the range, and the client merges the parts. The page is planned from
 * metadata, in the steps of the key space's {@link StepBudget}. Not thread-safe; may block on disk
 * I/O.
 */
public final class RangePage {
  private static final int MAX_ENTRIES = KvLimits.MAX_PAGE_BYTES / KeyQueries.ENTRY_OVERHEAD_BYTES;
  private static final byte[] NO_VALUE = {};

  private final MvccView keys;
  private final Query.Range query;
  private final long revision;
  private final boolean hasValues;

  /** The scan that is being planned; null if the revision cannot be read. */
  private @Nullable Attempt attempt;

  /** The key at which the next part begins; null if the page has the whole selection. */
  private byte @Nullable [] next;

  /** A scan, and the index's copies of those of its keys that fit in a page. */
  private final class Attempt {
    final RangeScan scan;
    final ResumableIterator<KeyVersion> versions;
    final List<byte[]> planned = new ArrayList<>();

    /** Whether the scan only searches for the end of the first part. */
    final boolean findsEnd;

    long bytes;

    Attempt(Selection selection, boolean findsEnd) {
      this.findsEnd = findsEnd;
      scan = keys.range(new Query.Range(selection, revision, query.changes()));
      versions = scan.iterator();
    }
  }

  public RangePage(MvccView keys, Query.Range query) {
    this.keys = keys;
    this.query = query;
    Selection selection = query.selection();
    revision = query.revision() == Query.Range.LATEST ? keys.revision() : query.revision();
    hasValues =
        selection.content() == Selection.Content.ALL || selection.sortTarget() == SortTarget.VALUE;
    if (revision <= keys.revision() && isReadable(revision - earlier())) {
      // Sorting the rest of a long range again for each part would take quadratic time.
      boolean isUnbounded = selection.limit() == 0 || selection.limit() > MAX_ENTRIES;
      attempt =
          isUnbounded && selection.sortTarget() != SortTarget.KEY
              ? searchForEnd()
              : new Attempt(selection, false);
    }
  }

  /**
   * A read within a transaction needs the changes made in the transaction's revision. Those changes
   * are discarded when the revision is compacted.
   */
  private int earlier() {
    return query.changes() == Query.Range.ALL_CHANGES ? 0 : 1;
  }

  /** Reads from disk only for the compacted revision itself. */
  private boolean isReadable(long at) {
    return at > keys.compactedThrough()
        || (at == keys.compactedThrough() && at >= keys.oldestReadable());
  }

  /** Decides what the page contains. Returns false if that needs another step. */
  public boolean plan() {
    while (attempt != null) {
      if (!attempt.versions.isReady()) {
        return false;
      } else if (attempt.versions.hasNext()) {
        add(attempt, attempt.versions.next());
      } else if (attempt.findsEnd) {
        attempt = new Attempt(query.selection(), false);
      } else {
        return attempt.scan.summarize();
      }
    }
    return true;
  }

  /** The first key always fits. */
  private void add(Attempt to, KeyVersion version) {
    long size = KeyQueries.size(version, hasValues);
    if (to.bytes == 0 || to.bytes + size <= KvLimits.MAX_PAGE_BYTES) {
      to.planned.add(version.key());
      to.bytes += size;
    } else if (to.findsEnd) {
      next = version.key();
      Selection of = query.selection();
      KeyRange part = new KeyRange(of.range().key(), next);
      attempt = new Attempt(select(part, of.limit(), of.sortTarget(), of.descending()), false);
    } else {
      attempt = searchForEnd();
    }
  }

  /** The keys that overflow a page in one order also overflow it in key order, without a limit. */
  private Attempt searchForEnd() {
    return new Attempt(select(query.selection().range(), 0, SortTarget.KEY, false), true);
  }

  private Selection select(KeyRange range, int limit, SortTarget target, boolean descending) {
    Selection of = query.selection();
    return new Selection(
        range, limit, target, descending, of.modified(), of.created(), of.content());
  }

  /** The size of the planned page, including an allowance for each entry. */
  public long bytes() {
    return attempt == null ? 0 : attempt.bytes;
  }

  /** Reads the page. In a paced key space, {@link #plan} must have returned true. */
  public Query.Answer read() {
    if (!plan()) {
      throw new IllegalStateException("the page needs another step");
    }
    if (attempt == null) {
      return new Query.Unreadable(keys.oldestReadable() + earlier(), keys.revision());
    }
    RangeScan scan = attempt.scan;
    List<KeyValue> entries = new ArrayList<>();
    for (byte[] key : attempt.planned) {
      KeyVersion version = scan.versionOf(key);
      entries.add(hasValues ? keys.keyValue(version) : version.with(NO_VALUE));
    }
    return new Query.RangeAnswer(
        entries, scan.more(), scan.count(), next, revision, keys.revision());
  }
}
