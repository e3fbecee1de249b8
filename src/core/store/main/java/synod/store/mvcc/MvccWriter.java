package synod.store.mvcc;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;
import synod.model.KeyRange;
import synod.store.backend.ChecksummedStore;
import synod.store.backend.StoreKeys;
import synod.store.backend.StoreReader;
import synod.store.expiry.Leases;

/**
 * Applies changes to keys. Each change writes the key's new {@link KeyVersion} to the index and the
 * store, stores the value under the change's revision and position, and adds a record to the {@link
 * HistoryStore}. No change reads or copies an old value.
 *
 * <p>Invariant: the index holds exactly the versions that are stored under the keys.
 */
public final class MvccWriter {
  /**
   * The heap overhead of a key in the index, in addition to the lengths of the key and its encoded
   * version. It covers the headers and padding of both arrays, and a share of the tree nodes.
   */
  public static final int INDEX_OVERHEAD_BYTES = 56;

  private final ChecksummedStore records;
  private final HistoryStore history;
  private final Leases leases;
  private final ValueCache cache;
  private KeyIndex index;
  private long indexBytes;
  private long replacedBytes;
  private final Object indexIdentity = new Object();

  /** The latest complete revision. */
  private long revision;

  /** The number of changes made so far in the revision being built. */
  private int changes;

  /**
   * Loads the index from the store. Reads no values.
   *
   * @throws IndexTooLargeException if the index would take more than {@code room} bytes
   */
  public MvccWriter(
      ChecksummedStore records,
      HistoryStore history,
      Leases leases,
      ValueCache cache,
      long revision,
      long room) {
    this.records = records;
    this.history = history;
    this.leases = leases;
    this.cache = cache;
    this.revision = revision;
    KeyIndex.Builder loaded = new KeyIndex.Builder();
    try (StoreReader.Cursor cursor =
        records.scan(StoreKeys.start(StoreKeys.KEYS), StoreKeys.end(StoreKeys.KEYS))) {
      while (cursor.next()) {
        byte[] key = StoreKeys.clientKey(cursor.key());
        byte[] version = cursor.value();
        indexBytes += heapBytes(key, version);
        if (indexBytes <= room) {
          loaded.add(key, version);
        }
      }
    }
    if (indexBytes > room) {
      throw new IndexTooLargeException(indexBytes);
    }
    index = loaded.build();
  }

  private static int heapBytes(byte[] key, byte[] version) {
    return key.length + version.length + INDEX_OVERHEAD_BYTES;
  }

  /** The revision of the latest complete change. */
  public long revision() {
    return revision;
  }

  /** The number of keys that currently exist. */
  public long count() {
    return index.live();
  }

  /** The estimated heap usage of the key index, in bytes. */
  public long indexBytes() {
    return indexBytes;
  }

  /**
   * Returns a read-only view of the current keys.
   *
   * @param snapshot must contain every change so far. If it is the live store, the view is valid
   *     only until the next change
   */
  public MvccView view(StoreReader snapshot) {
    return new MvccView(
        snapshot,
        cache,
        index,
        revision,
        history.compactedThrough(),
        history.swept(),
        new MvccView.IndexUse(indexIdentity, indexBytes, replacedBytes),
        StepBudget.UNLIMITED);
  }

  /** Returns the key's current version; null if the key does not exist. */
  public @Nullable KeyVersion get(byte[] key) {
    KeyVersion latest = index.get(key);
    return latest == null || latest.isDeleted() ? null : latest;
  }

  /**
   * Sets a key, as part of the next revision.
   *
   * @param value null to keep the current value, which must exist
   * @param lease 0 for none
   * @return the key's new version number
   */
  public long put(byte[] key, byte @Nullable [] value, long lease) {
    KeyVersion latest = index.get(key);
    KeyVersion old = latest == null || latest.isDeleted() ? null : latest;
    long next = revision + 1;
    leases.move(key, old == null ? 0 : old.lease(), lease);

    KeyVersion created =
        new KeyVersion(
            latest == null ? key : latest.key(),
            old == null ? next : old.createRevision(),
            next,
            changes,
            old == null ? 1 : old.version() + 1,
            lease,
            value == null ? requireNonNull(old).valueBytes() : value.length,
            value == null ? requireNonNull(old).valueRevision() : next,
            value == null ? requireNonNull(old).valuePosition() : changes,
            value == null
                ? requireNonNull(old).valueHash()
                : records.putNew(StoreKeys.value(next, changes), value),
            RevisionSkipList.next(latest, next, history.compactedThrough()));
    record(latest, created);
    if (value != null) {
      cache.put(created, value);
    }
    index = index.put(created);
    return created.version();
  }

  /** Deletes a key, given its current version, as part of the next revision. */
  public void delete(KeyVersion current) {
    index = index.put(recordDeletion(current));
  }

  /**
   * Deletes the keys in a range as part of the next revision, and returns the number of deleted
   * keys.
   */
  int delete(KeyRange range) {
    int before = changes;
    index = index.replaceLive(range.key(), KeyIndex.end(range), this::recordDeletion);
    return changes - before;
  }

  /** Stores a key's deletion, and returns the tombstone, which the caller puts into the index. */
  private KeyVersion recordDeletion(KeyVersion current) {
    long next = revision + 1;
    leases.move(current.key(), current.lease(), 0);
    byte[] earlier = RevisionSkipList.next(current, next, history.compactedThrough());
    KeyVersion tombstone =
        KeyVersion.tombstone(current.key(), current.createRevision(), next, changes, earlier);
    record(current, tombstone);
    return tombstone;
  }

  private void record(@Nullable KeyVersion latest, KeyVersion next) {
    byte[] old = latest == null ? null : latest.encode();
    byte[] encoded = next.encode();
    records.put(StoreKeys.key(next.key()), old, encoded);
    Change change = new Change(next, latest);
    history.add(change);
    KeyVersion replaced = change.obsoleteValue();
    boolean isRemembered = old != null && !next.isDeleted() && cache.remember(change, old);
    if (replaced != null && !isRemembered) {
      cache.remove(replaced); // leaves the room to current values
    }
    indexBytes += old == null ? heapBytes(next.key(), encoded) : encoded.length - old.length;
    replacedBytes += old == null ? 0 : old.length + INDEX_OVERHEAD_BYTES;
    changes++;
  }

  /**
   * Completes the revision being built, if it has any changes.
   *
   * @return the number of changes in the revision
   */
  public int endRevision() {
    int made = changes;
    revision += made == 0 ? 0 : 1;
    changes = 0;
    return made;
  }

  /** Whether any compacted changes are still waiting to be deleted. */
  public boolean isSweeping() {
    return history.isSweeping();
  }

  /**
   * Deletes up to {@code limit} compacted changes, along with their tombstones and the values that
   * they replaced.
   */
  public void sweep(long limit) {
    history.sweep(limit, this::dropTombstone);
  }

  /** Removes a tombstone, unless the key has since been recreated. */
  private void dropTombstone(KeyVersion tombstone) {
    byte[] key = tombstone.key();
    KeyVersion latest = requireNonNull(index.get(key));
    // A migrated history that was imported from etcd may change a key twice in one revision.
    if (latest.modRevision() == tombstone.modRevision()
        && latest.position() == tombstone.position()) {
      byte[] encoded = tombstone.encode();
      records.delete(StoreKeys.key(key), encoded);
      index = index.remove(key);
      indexBytes -= heapBytes(key, encoded);
      replacedBytes += heapBytes(key, encoded);
    }
  }
}
