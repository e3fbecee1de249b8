package synod.store.mvcc;

import java.util.ArrayList;
import java.util.List;
import synod.model.KeyRange;
import synod.store.backend.ChecksummedStore;
import synod.store.backend.StoreKeys;
import synod.store.backend.StoreReader;
import synod.store.expiry.Leases;

/**
 * Changes the keys. Each change writes the key's new {@link KeyVersion} to the index and the store,
 * its value under the change's revision and position, and a record in the {@link History}. No
 * change reads or copies an old value.
 *
 * <p>Invariant: the index holds exactly the versions that are stored under the keys.
 */
public final class Keys {
  /**
   * The heap that a key takes in the index beyond its length: the version and its share of nodes.
   */
  public static final int INDEX_OVERHEAD_BYTES = 150;

  private final ChecksummedStore records;
  private final History history;
  private final Leases leases;
  private KeyIndex index;
  private long indexBytes;

  /** The latest complete revision. */
  private long revision;

  /** The number of changes that the next revision has so far. */
  private int changes;

  /**
   * Loads the index from the store. Reads no values.
   *
   * @throws IndexTooLargeException if the index would take more than {@code room} bytes
   */
  public Keys(ChecksummedStore records, History history, Leases leases, long revision, long room) {
    this.records = records;
    this.history = history;
    this.leases = leases;
    this.revision = revision;
    List<KeyVersion> versions = new ArrayList<>();
    try (StoreReader.Cursor cursor =
        records.scan(StoreKeys.start(StoreKeys.KEYS), StoreKeys.end(StoreKeys.KEYS))) {
      while (cursor.next()) {
        byte[] key = StoreKeys.clientKey(cursor.key());
        indexBytes += key.length + INDEX_OVERHEAD_BYTES;
        if (indexBytes <= room) {
          versions.add(KeyVersion.decode(key, cursor.value()));
        }
      }
    }
    if (indexBytes > room) {
      throw new IndexTooLargeException(indexBytes);
    }
    index = KeyIndex.of(versions);
  }

  /** The revision of the latest complete change. */
  public long revision() {
    return revision;
  }

  /** An estimate of the heap that the index takes, in bytes. */
  public long indexBytes() {
    return indexBytes;
  }

  /**
   * Returns the keys as they are now.
   *
   * @param snapshot has every change so far; a view of the live store is valid until the next one
   */
  public KeySpace view(StoreReader snapshot) {
    return new KeySpace(snapshot, index, revision, history.compacted(), history.swept());
  }

  /** Returns the key's present version; null if the key does not exist. */
  public KeyVersion get(byte[] key) {
    KeyVersion latest = index.get(key);
    return latest == null || latest.isDeleted() ? null : latest;
  }

  /**
   * Sets a key, as part of the next revision.
   *
   * @param value null to keep the present value, which must exist
   * @param lease 0 for none
   * @return the key's new version number
   */
  public long put(byte[] key, byte[] value, long lease) {
    KeyVersion latest = index.get(key);
    KeyVersion old = latest == null || latest.isDeleted() ? null : latest;
    long next = revision + 1;
    leases.move(key, old == null ? 0 : old.lease(), lease);
    boolean keeps = value == null;
    KeyVersion created =
        new KeyVersion(
            latest == null ? key : latest.key(),
            old == null ? next : old.createRevision(),
            next,
            changes,
            old == null ? 1 : old.version() + 1,
            lease,
            keeps ? old.valueBytes() : value.length,
            keeps ? old.valueRevision() : next,
            keeps ? old.valuePosition() : changes,
            keeps ? old.valueHash() : records.putNew(StoreKeys.value(next, changes), value),
            RevisionSkipList.next(latest, next, history.compacted()));
    replace(latest, created);
    return created.version();
  }

  /** Deletes a key, given its present version, as part of the next revision. */
  public void delete(KeyVersion present) {
    long next = revision + 1;
    leases.move(present.key(), present.lease(), 0);
    byte[] earlier = RevisionSkipList.next(present, next, history.compacted());
    replace(
        present,
        KeyVersion.tombstone(present.key(), present.createRevision(), next, changes, earlier));
  }

  /** Deletes the keys of a range, as part of the next revision, and returns their number. */
  int delete(KeyRange range) {
    int before = changes;
    index.visit(
        range.key(),
        KeyIndex.end(range),
        false,
        Long.MAX_VALUE,
        present -> {
          delete(present);
          return true;
        });
    return changes - before;
  }

  private void replace(KeyVersion latest, KeyVersion next) {
    records.put(StoreKeys.key(next.key()), latest == null ? null : latest.encode(), next.encode());
    history.add(new Change(next, latest));
    index = index.put(next);
    indexBytes += latest == null ? next.key().length + INDEX_OVERHEAD_BYTES : 0;
    changes++;
  }

  /**
   * Completes the next revision if it has any change.
   *
   * @return the number of its changes
   */
  public int endRevision() {
    int made = changes;
    revision += made == 0 ? 0 : 1;
    changes = 0;
    return made;
  }

  /** Whether compacted changes are still to be deleted. */
  public boolean isSweeping() {
    return history.isSweeping();
  }

  /** Deletes up to this many compacted changes, with their tombstones and ended values. */
  public void sweep(long limit) {
    history.sweep(limit, this::dropTombstone);
  }

  /** The tombstone is already gone if the key has been created again. */
  private void dropTombstone(KeyVersion tombstone) {
    byte[] key = tombstone.key();
    if (index.get(key).modRevision() == tombstone.modRevision()) {
      records.delete(StoreKeys.key(key), tombstone.encode());
      index = index.remove(key);
      indexBytes -= key.length + INDEX_OVERHEAD_BYTES;
    }
  }
}
