package synod.store.mvcc;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;
import synod.model.KeyRange;

/**
 * Reads all versions that a backup must contain, in the order in which they were written: the
 * version of each key as of the compacted revision, and then every later change.
 *
 * <p>The store does not order compacted versions by revision, so the cursor sorts them. Those that
 * are still current are in the key index, and sorting them takes 36 bytes per key. Those that have
 * been replaced since are sorted in batches, with one scan of the history for each batch. The
 * cursor holds no resource between calls. Not thread-safe; may block on disk I/O.
 */
public final class VersionCursor {
  private static final Comparator<KeyVersion> BY_REVISION =
      (one, other) ->
          one.modRevision() == other.modRevision()
              ? Integer.compare(one.position(), other.position())
              : Long.compare(one.modRevision(), other.modRevision());

  private static final int HISTORY_BATCH_BYTES = 256 << 10;

  /** The estimated heap size of a version, without its key. */
  private static final int VERSION_BYTES = 150;

  /** A key with its latest change. It takes a third of the memory of a decoded version. */
  private record Current(byte[] key, long revision, int position) {
    int compare(Current other) {
      return revision == other.revision
          ? Integer.compare(position, other.position)
          : Long.compare(revision, other.revision);
    }

    boolean isBefore(KeyVersion version) {
      return compare(new Current(version.key(), version.modRevision(), version.position())) < 0;
    }
  }

  private final MvccView keys;
  private final int batchSize;

  /**
   * What the index shows of the compacted versions. Shared with copies of the cursor.
   *
   * @param current the versions that are still current, in order
   * @param maxReplaced the number of keys that may have had a version which was replaced since
   */
  private record Compacted(List<Current> current, int maxReplaced) {}

  private final Compacted compacted;

  private int nextCurrent;

  /** The next compacted versions that a later change has replaced, in order. */
  private final Deque<KeyVersion> replaced = new ArrayDeque<>();

  private boolean hasMoreReplaced;
  private final Deque<KeyVersion> history = new ArrayDeque<>();

  /** The version that was returned last; null before the first. */
  private @Nullable KeyVersion last;

  /**
   * Sorts the compacted versions in the index, which takes seconds for millions of keys.
   *
   * @param batchSize the maximum number of replaced versions that are sorted in memory at once
   */
  public VersionCursor(MvccView keys, int batchSize) {
    this(keys, batchSize, compacted(keys));
  }

  private VersionCursor(MvccView keys, int batchSize, Compacted compacted) {
    this.keys = keys;
    this.batchSize = batchSize;
    this.compacted = compacted;
    hasMoreReplaced = keys.compactedThrough() > 0 && compacted.maxReplaced() > 0;
  }

  private static Compacted compacted(MvccView keys) {
    List<Current> versions = new ArrayList<>();
    int[] changedSince = {0};
    keys.visitWithTombstones(
        KeyRange.ALL,
        version -> {
          if (version.modRevision() <= keys.compactedThrough()) {
            versions.add(new Current(version.key(), version.modRevision(), version.position()));
          } else if (!RevisionSkipList.isFirst(version)) {
            changedSince[0]++;
          }
          return true;
        });
    versions.sort(Current::compare);
    return new Compacted(versions, changedSince[0]);
  }

  /** Returns another cursor that starts at the first version, without sorting the index again. */
  public VersionCursor fromStart() {
    return new VersionCursor(keys, batchSize, compacted);
  }

  /** Returns the next version or tombstone; null if there is none. */
  public @Nullable KeyVersion next() {
    KeyVersion next = nextCompacted();
    if (next == null) {
      if (history.isEmpty()) {
        readHistory();
      }
      next = history.poll();
    }
    if (next != null) {
      last = next;
    }
    return next;
  }

  private @Nullable KeyVersion nextCompacted() {
    if (replaced.isEmpty() && hasMoreReplaced) {
      readReplaced();
    }
    KeyVersion old = replaced.peek();
    List<Current> current = compacted.current();
    return nextCurrent < current.size() && (old == null || current.get(nextCurrent).isBefore(old))
        ? keys.get(current.get(nextCurrent++).key())
        : replaced.poll();
  }

  private void readReplaced() {
    PriorityQueue<KeyVersion> earliest = new PriorityQueue<>(BY_REVISION.reversed());
    try (ChangeCursor changes = keys.changes(keys.compactedThrough() + 1, 0)) {
      int left = compacted.maxReplaced();
      for (Change change; left > 0 && (change = changes.next()) != null; ) {
        KeyVersion previous = change.previous();
        if (previous != null && previous.modRevision() <= keys.compactedThrough()) {
          left--;
          offer(previous, earliest);
        }
      }
    }
    hasMoreReplaced = earliest.size() == batchSize;
    while (!earliest.isEmpty()) {
      replaced.addFirst(earliest.remove());
    }
  }

  private void offer(KeyVersion version, PriorityQueue<KeyVersion> earliest) {
    if (last != null && BY_REVISION.compare(version, last) <= 0) {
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
    if (keys.compactedThrough() >= keys.revision()) {
      return;
    }
    try (ChangeCursor changes =
        last != null && last.modRevision() > keys.compactedThrough()
            ? keys.changes(last.modRevision(), last.position() + 1)
            : keys.changes(keys.compactedThrough() + 1, 0)) {
      long bytes = 0;
      for (Change change; bytes < HISTORY_BATCH_BYTES && (change = changes.next()) != null; ) {
        history.add(change.version());
        bytes += change.version().key().length + VERSION_BYTES;
      }
    }
  }
}
