package synod.store.mvcc;

import org.jspecify.annotations.Nullable;
import synod.model.KeyChange;
import synod.store.backend.ChecksummedStore;
import synod.store.backend.StoreKeys;
import synod.store.expiry.Leases;

/**
 * Writes the keys and the history of a new store from the changes in a backup, preserving their
 * revisions and versions. Unlike {@link MvccWriter}, this class keeps no index in memory.
 */
public final class KeyLoader {
  private final ChecksummedStore records;
  private final HistoryStore history;
  private final Leases leases;
  private long revision;
  private int position;

  public KeyLoader(ChecksummedStore records, HistoryStore history, Leases leases) {
    this.records = records;
    this.history = history;
    this.leases = leases;
  }

  /**
   * Adds a change, whose revision must not be lower than that of the previous change. A compacted
   * change replaces the key's earlier version and is not added to the history.
   */
  public void add(KeyChange change) {
    position = change.revision() == revision ? position + 1 : 0;
    revision = change.revision();
    byte[] storeKey = StoreKeys.key(change.key());
    byte[] stored = records.get(storeKey);
    KeyVersion latest = stored == null ? null : KeyVersion.decode(change.key(), stored);
    boolean isCompacted = revision <= history.compactedThrough();
    leases.move(change.key(), latest == null ? 0 : latest.lease(), change.lease());
    KeyVersion next = version(change, isCompacted ? null : latest);
    if (!isCompacted) {
      history.add(new Change(next, latest));
    } else if (latest != null) {
      records.deleteUnread(latest.valueKey(), latest.valueHash(), latest.valueBytes());
    }
    if (!isCompacted || !next.isDeleted()) {
      records.put(storeKey, stored, next.encode());
    } else if (stored != null) {
      records.delete(storeKey, stored);
    }
  }

  /** Stores the value of a change, and returns the version that follows {@code latest}. */
  private KeyVersion version(KeyChange change, @Nullable KeyVersion latest) {
    byte[] earlier = RevisionSkipList.next(latest, revision, history.compactedThrough());
    if (change.isDelete()) {
      long created = latest == null ? revision : latest.createRevision();
      return KeyVersion.tombstone(change.key(), created, revision, position, earlier);
    }
    return new KeyVersion(
        change.key(),
        change.createRevision(),
        revision,
        position,
        change.version(),
        change.lease(),
        change.value().length,
        revision,
        position,
        records.putNew(StoreKeys.value(revision, position), change.value()),
        earlier);
  }
}
