package synod.api.etcd.watch;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;
import synod.access.read.Slices;
import synod.store.mvcc.Change;
import synod.store.mvcc.ChangeCursor;
import synod.store.mvcc.MvccView;

/**
 * The changes of consecutive whole revisions, read as one slice of bounded size. A revision that is
 * too large for a single page is handled as a {@link LargeRevision}.
 */
final class ChangePage implements Slices<ChangePage> {
  /** Maximum size of a page. This is also the size at which etcd starts to fragment responses. */
  static final int MAX_BYTES = 3 * 512 * 1024;

  /**
   * A page accepts no more revisions once sending it needs this much memory, or once it reaches one
   * of the two count limits below. A larger page could have to wait until a small heap's whole
   * budget is free.
   */
  private static final int FULL_MEMORY = 2 << 20;

  private static final int FULL_CHANGES = 1_000;
  private static final int FULL_SCANNED = 16_384;

  private final MvccView keys;
  private final long from;
  private final @Nullable ChangeIndexRange span;
  private final Function<Change, LoadedChange> select;
  private final LongUnaryOperator memoryFor;
  private final List<LoadedChange> changes = new ArrayList<>();
  private long next;
  private boolean isAtLargeRevision;

  /**
   * @param from the first revision
   * @param span limits the page to a part of revision {@code from}; null for no limit
   * @param select returns null for a change that the page omits
   * @param memoryFor the memory that is needed to send changes of a given size
   */
  ChangePage(
      MvccView keys,
      long from,
      @Nullable ChangeIndexRange span,
      Function<Change, LoadedChange> select,
      LongUnaryOperator memoryFor) {
    this.keys = keys;
    this.from = from;
    this.span = span;
    this.select = select;
    this.memoryFor = memoryFor;
    next = from;
  }

  @Override
  public long plan() {
    if (from <= compacted() || from > revision()) {
      return 0;
    }
    try (ChangeCursor cursor = keys.changes(from, span == null ? 0 : span.first())) {
      return memoryFor.applyAsLong(scan(cursor));
    }
  }

  /** Selects the changes, and returns their size. */
  private long scan(ChangeCursor cursor) {
    long bytes = 0;
    long bytesBefore = 0;
    int changesBefore = 0;
    int scanned = 0;
    for (Change change = cursor.next(); change != null; change = cursor.next()) {
      if (span != null && span.endsBefore(change.version())) {
        break;
      }
      if (change.version().modRevision() > next) {
        next = change.version().modRevision();
        if (memoryFor.applyAsLong(bytes) >= FULL_MEMORY
            || changes.size() >= FULL_CHANGES
            || scanned >= FULL_SCANNED) {
          return bytes;
        }
        bytesBefore = bytes;
        changesBefore = changes.size();
      }
      scanned++;
      LoadedChange selected = select.apply(change);
      if (selected != null) {
        changes.add(selected);
        bytes += selected.bytes();
      }
      if (bytes > MAX_BYTES) {
        changes.subList(changesBefore, changes.size()).clear();
        isAtLargeRevision = next == from;
        return bytesBefore;
      }
    }
    next = (span == null ? revision() : from) + 1;
    return bytes;
  }

  @Override
  public boolean isLast() {
    return true;
  }

  @Override
  public ChangePage read() {
    changes.forEach(change -> change.load(keys));
    return this;
  }

  /** The selected changes from {@link #from} (inclusive) to {@link #next} (exclusive). */
  List<LoadedChange> changes() {
    return changes;
  }

  long from() {
    return from;
  }

  long next() {
    return next;
  }

  /** Whether the page is empty because its first revision does not fit. */
  boolean isAtLargeRevision() {
    return isAtLargeRevision;
  }

  /** The store's revision. */
  long revision() {
    return keys.revision();
  }

  /** The last compacted revision. A page that starts at or before this revision is empty. */
  long compacted() {
    return keys.compactedThrough();
  }
}
