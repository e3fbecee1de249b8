package synod.store.mvcc;

import java.util.Arrays;
import java.util.List;
import synod.model.Query;
import synod.store.backend.OrderedStore;
import synod.store.backend.StoreKeys;

/**
 * Reads versions of keys that later changes have ended, for one query. The {@link History} has each
 * of them with the change that ended it, which {@link RevisionSkipList} lead to.
 *
 * <p>What a key needs at the compacted revision was ended by a later change, if it was, so no
 * compaction up to there deletes it.
 */
final class PastVersions implements AutoCloseable {
  private final OrderedStore store;

  /** Null before the first use. */
  private OrderedStore.Cursor history;

  /** The changes read last, as the next ones are often of the same entry. */
  private List<LoggedChange> entry = List.of();

  /** The place in it of the change that was looked for last. */
  private int found;

  private long bytesRead;

  /**
   * @param store the state to read
   */
  PastVersions(OrderedStore store) {
    this.store = store;
  }

  /** The bytes of all records that were read. */
  long bytesRead() {
    return bytesRead;
  }

  /**
   * A key's version as of a revision from which on past versions can be read.
   *
   * @param latest the key's present record; null if there is none
   * @return null if the key didn't exist
   */
  KeyRecord at(byte[] key, KeyRecord latest, long revision) {
    return at(key, latest, revision, Query.Range.ALL_CHANGES);
  }

  /**
   * The same in the middle of a revision that isn't compacted.
   *
   * @param changes see {@link Query.Range}
   */
  KeyRecord at(byte[] key, KeyRecord latest, long revision, int changes) {
    KeyRecord version = latest;
    while (version != null && version.modRevision() > revision) {
      version = before(version.earlier().earliestAfter(revision, version.modRevision()), key);
    }
    if (version != null
        && version.modRevision() == revision
        && changes != Query.Range.ALL_CHANGES
        && find(revision, key) - firstOf(revision) >= changes) {
      version = before(revision, key);
    }
    return version == null || version.isDeleted() ? null : version;
  }

  /** The key's version before a change of it. */
  private KeyRecord before(long revision, byte[] key) {
    int place = find(revision, key);
    byte[] ended = entry.get(place).ended();
    return ended == null ? null : KeyRecord.decode(ended);
  }

  /** The place of a change in {@link #entry}. */
  private int find(long revision, byte[] key) {
    if (entry.isEmpty()
        || revision < entry.get(0).revision()
        || revision > entry.get(entry.size() - 1).revision()) {
      read(revision);
      found = 0;
    }
    // Those of a range were often changed together, in their order.
    for (int i = 0; i < entry.size(); i++) {
      LoggedChange change = entry.get(found);
      if (change.revision() == revision && Arrays.equals(change.key(), key)) {
        return found;
      }
      found = (found + 1) % entry.size();
    }
    throw new IllegalStateException("the history lacks a change of revision " + revision);
  }

  private int firstOf(long revision) {
    int from = 0;
    int to = entry.size();
    while (from < to) {
      int middle = (from + to) >>> 1;
      if (entry.get(middle).revision() < revision) {
        from = middle + 1;
      } else {
        to = middle;
      }
    }
    return from;
  }

  /** The record of a revision is the first one whose last revision isn't below it. */
  private void read(long revision) {
    if (history == null) {
      history = store.scan(StoreKeys.start(StoreKeys.HISTORY), StoreKeys.end(StoreKeys.HISTORY));
    }
    history.seek(StoreKeys.history(revision));
    if (!history.next()) {
      throw new IllegalStateException("the history ends before revision " + revision);
    }
    byte[] record = history.value();
    bytesRead += record.length;
    entry = History.readChanges(record);
  }

  @Override
  public void close() {
    if (history != null) {
      history.close();
    }
  }
}
