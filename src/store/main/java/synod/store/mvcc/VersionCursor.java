package synod.store.mvcc;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;
import synod.model.KeyRange;

/**
 * Reads all versions that a backup must contain, in the order in which they were written: the
 * version of each key as of the compacted revision, and then every later change.
 *
 * <p>The store does not order compacted versions by revision. The cursor sorts them in batches,
 * with one scan of the index and the history for each batch, so that its memory is bounded. It
 * holds no resource between calls. Not thread-safe; may block on disk I/O.
 */
public final class VersionCursor {
  private static final Comparator<KeyVersion> BY_REVISION =
      Comparator.comparingLong(KeyVersion::modRevision).thenComparingInt(KeyVersion::position);

  private static final int HISTORY_BATCH_BYTES = 256 << 10;

  private final KeySpace keys;
  private final int batchSize;
  private final Deque<KeyVersion> batch = new ArrayDeque<>();
  private boolean hasCompactedVersions;

  /** The version that was returned last; null before the first. */
  private @Nullable KeyVersion last;

  /**
   * @param batchSize the maximum number of versions that are sorted in memory at once
   */
  public VersionCursor(KeySpace keys, int batchSize) {
    this.keys = keys;
    this.batchSize = batchSize;
    hasCompactedVersions = keys.compacted() > 0;
  }

  /** Returns the next version or tombstone; null if there is none. */
  public @Nullable KeyVersion next() {
    if (batch.isEmpty() && hasCompactedVersions) {
      readCompacted();
    }
    if (batch.isEmpty()) {
      readHistory();
    }
    if (batch.isEmpty()) {
      return null;
    }
    last = batch.remove();
    return last;
  }

  private void readCompacted() {
    PriorityQueue<KeyVersion> earliest = new PriorityQueue<>(BY_REVISION.reversed());
    keys.visit(
        KeyRange.ALL,
        current -> {
          offer(current, earliest);
          return true;
        });
    if (keys.compacted() < keys.revision()) {
      try (ChangeCursor changes = keys.changes(keys.compacted() + 1, 0)) {
        for (Change change = changes.next(); change != null; change = changes.next()) {
          if (change.previous() != null) {
            offer(change.previous(), earliest);
          }
        }
      }
    }
    hasCompactedVersions = earliest.size() == batchSize;
    while (!earliest.isEmpty()) {
      batch.addFirst(earliest.remove());
    }
  }

  private void offer(KeyVersion version, PriorityQueue<KeyVersion> earliest) {
    if (version.modRevision() > keys.compacted()
        || (last != null && BY_REVISION.compare(version, last) <= 0)) {
      return;
    }
    if (earliest.size() == batchSize) {
      if (BY_REVISION.compare(version, earliest.peek()) > 0) {
        return;
      }
      earliest.remove();
    }
    earliest.add(keys.withSharedKey(version));
  }

  private void readHistory() {
    if (keys.compacted() >= keys.revision()) {
      return;
    }
    try (ChangeCursor changes =
        last != null && last.modRevision() > keys.compacted()
            ? keys.changes(last.modRevision(), last.position() + 1)
            : keys.changes(keys.compacted() + 1, 0)) {
      long bytes = 0;
      for (Change change; bytes < HISTORY_BATCH_BYTES && (change = changes.next()) != null; ) {
        batch.add(change.version());
        bytes += change.version().key().length + Keys.INDEX_OVERHEAD_BYTES;
      }
    }
  }
}
