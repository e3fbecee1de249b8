package synod.store.mvcc;

import static java.util.Objects.requireNonNull;
import static synod.store.backend.NotInMemoryException.NO_DISK;

import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.model.KeyChange;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.internal.Query;
import synod.store.backend.NotInMemoryException;
import synod.store.backend.StoreKeys;
import synod.store.backend.StoreReader;

/**
 * A view of the keys and their history as of one revision. Later writes and compactions do not
 * affect the view. Thread-safe; reading values or past revisions may block on disk I/O.
 */
public final class MvccView {
  private final StoreReader store;
  private final ValueCache cache;
  private final KeyIndex index;
  private final long revision;
  private final long compactedThrough;
  private final long swept;
  private final IndexUse use;
  private final StepBudget stepBudget;

  /**
   * The heap usage of a key index.
   *
   * @param indexIdentity identifies the index, originally loaded from disk, from which this index
   *     is derived
   * @param replacedBytes the total size of the entries that have been replaced or removed since the
   *     index was loaded
   */
  record IndexUse(Object indexIdentity, long bytes, long replacedBytes) {}

  /**
   * @param swept the revision after which all changes are still stored; at most {@code compacted}
   */
  MvccView(
      StoreReader store,
      ValueCache cache,
      KeyIndex index,
      long revision,
      long compactedThrough,
      long swept,
      IndexUse use,
      StepBudget stepBudget) {
    this.use = use;
    this.stepBudget = stepBudget;
    this.store = store;
    this.cache = cache;
    this.index = index;
    this.revision = revision;
    this.compactedThrough = compactedThrough;
    this.swept = swept;
  }

  /** Returns the same keys, but throws {@link NotInMemoryException} instead of using the disk. */
  public MvccView inMemory() {
    return new MvccView(NO_DISK, cache, index, revision, compactedThrough, swept, use, stepBudget);
  }

  /** Returns the same keys, whose scans proceed in the steps of a pace and on one thread. */
  public MvccView withBudget(StepBudget stepBudget) {
    return new MvccView(store, cache, index, revision, compactedThrough, swept, use, stepBudget);
  }

  StepBudget stepBudget() {
    return stepBudget;
  }

  public long revision() {
    return revision;
  }

  /** The revision up to which changes are compacted. */
  public long compactedThrough() {
    return compactedThrough;
  }

  /**
   * Estimates the heap memory that this key space retains and does not share with {@code later}.
   * Does not block.
   */
  public long heapBeyond(MvccView later) {
    return use.indexIdentity() == later.use.indexIdentity()
        ? Math.min(use.bytes(), later.use.replacedBytes() - use.replacedBytes())
        : use.bytes();
  }

  /**
   * Whether etcd's API may read the keys at a revision. The current revision stays readable even if
   * its changes are compacted.
   */
  public boolean isCurrentOrUncompacted(long aRevision) {
    return aRevision == revision || (aRevision > compactedThrough && aRevision < revision);
  }

  /** The oldest revision that a new request may read. May block on disk I/O. */
  public long oldestReadable() {
    return Math.max(
        lacksReplacedVersions(compactedThrough + 1) ? compactedThrough + 1 : compactedThrough, 1);
  }

  /**
   * Whether a revision replaced versions that are not stored. This happens in data from etcd, whose
   * compaction keeps the changes of a revision but drops the versions that they replaced.
   */
  private boolean lacksReplacedVersions(long aRevision) {
    if (!hasChanges(aRevision)) {
      return false;
    }
    try (ChangeCursor cursor = changes(aRevision, 0)) {
      for (Change change = cursor.next();
          change != null && change.version().modRevision() == aRevision;
          change = cursor.next()) {
        KeyVersion made = change.version();
        if (change.replaced() == null && (made.isDeleted() || made.createRevision() < aRevision)) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Whether the data for a query is still stored. Data may remain available for a while after its
   * revision is compacted.
   */
  public boolean has(Query.Range query) {
    HistoryPosition asOf = asOf(query);
    return asOf.completed() >= swept && asOf.revision() <= revision;
  }

  /**
   * Returns a scan of the queried range.
   *
   * @throws IllegalArgumentException if the data is no longer stored; see {@link #has}
   */
  public RangeScan range(Query.Range query) {
    if (!has(query)) {
      throw new IllegalArgumentException("revision " + query.revision() + " is not stored");
    }
    return new RangeScan(this, index, query.selection(), asOf(query));
  }

  private HistoryPosition asOf(Query.Range query) {
    long at = query.revision() == Query.Range.LATEST ? revision : query.revision();
    return new HistoryPosition(at, query.changes());
  }

  /** Returns a key's current version; null if the key does not exist. Does not block. */
  public @Nullable KeyVersion get(byte[] key) {
    KeyVersion latest = index.get(key);
    return latest == null || latest.isDeleted() ? null : latest;
  }

  /** Returns an equal version that uses the index's copy of the key, to save memory. */
  KeyVersion withSharedKey(KeyVersion version) {
    return version.withKey(requireNonNull(index.get(version.key())).key());
  }

  /** Visits the existing keys in a range. Stops and returns false if the visitor returns false. */
  boolean visit(KeyRange range, Predicate<KeyVersion> visitor) {
    return index.visit(range.key(), KeyIndex.end(range), false, Long.MAX_VALUE, visitor);
  }

  /** Like {@link #visit}, for the keys after the given key of the range. */
  boolean visitAfter(byte[] key, KeyRange range, Predicate<KeyVersion> visitor) {
    return index.visit(
        KeyIndex.successor(key), KeyIndex.end(range), false, Long.MAX_VALUE, visitor);
  }

  /** Like {@link #visit}, but also visits the tombstones of deletions that are not compacted. */
  void visitWithTombstones(KeyRange range, Predicate<KeyVersion> visitor) {
    index.visit(range.key(), KeyIndex.end(range), false, compactedThrough, visitor);
  }

  /** Reads the change that created a version. The version must not be compacted. */
  Change changeThatMade(KeyVersion version) {
    return Change.decode(stored(StoreKeys.history(version.modRevision(), version.position())));
  }

  /** Returns the {@link KeyMetadataBounds} of the existing keys in a range. */
  KeyMetadataBounds bounds(KeyRange range) {
    return index.bounds(range.key(), KeyIndex.end(range));
  }

  /** Reads the value of a version that was found in this key space, into a new array. */
  public byte[] value(KeyVersion version) {
    if (store == NO_DISK) {
      cache.want(version);
    }
    return cache.get(version, () -> stored(version.valueKey()));
  }

  /** Like {@link #value}, but into an existing array, which saves a copy. */
  public void copyValue(KeyVersion version, byte[] into, int offset) {
    int length = version.valueBytes();
    if (length <= ValueCache.MAX_VALUE_BYTES) {
      if (!cache.copy(version, into, offset)) {
        System.arraycopy(value(version), 0, into, offset, length);
      }
    } else if (!store.get(version.valueKey(), into, offset, length)) {
      throw lost(version.valueKey());
    }
  }

  /** Reads the value of a version that was found in this key space, and adds its metadata. */
  public KeyValue keyValue(KeyVersion version) {
    return version.with(value(version));
  }

  /** Returns the change that created the given version, which must come from this key space. */
  public KeyChange keyChange(KeyVersion made) {
    return made.isDeleted()
        ? KeyChange.deletion(made.modRevision(), made.key())
        : new KeyChange(
            made.modRevision(),
            made.key(),
            value(made),
            made.createRevision(),
            made.version(),
            made.lease());
  }

  /**
   * Returns the version that the first change of a revision replaced; empty if that change created
   * its key.
   *
   * @throws IllegalArgumentException if the revision's changes are no longer stored; see {@link
   *     #hasChanges}
   */
  public Optional<KeyVersion> replacedBy(long aRevision) {
    if (!hasChanges(aRevision)) {
      throw new IllegalArgumentException("revision " + aRevision + " is not stored");
    }
    return Optional.ofNullable(Change.decode(stored(StoreKeys.history(aRevision, 0))).previous());
  }

  /**
   * Whether the keys that a revision has deleted take this much space, with their values. Reads no
   * more of the history than the answer needs. False if the revision is compacted or in the future.
   */
  public boolean hasDeletedAtLeast(long aRevision, long bytes) {
    if (aRevision <= compactedThrough || aRevision > revision) {
      return false;
    }
    long deleted = 0;
    try (ChangeCursor cursor = changes(aRevision, 0)) {
      for (Change change = cursor.next();
          change != null && change.version().modRevision() == aRevision && deleted < bytes;
          change = cursor.next()) {
        KeyVersion old = change.previous();
        if (old != null && change.version().isDeleted()) {
          deleted += old.key().length + old.valueBytes() + MvccWriter.INDEX_OVERHEAD_BYTES;
        }
      }
    }
    return deleted >= bytes;
  }

  /** Whether all changes of a revision are stored, even if the revision is compacted. */
  public boolean hasChanges(long aRevision) {
    return aRevision > swept && aRevision <= revision;
  }

  /**
   * Returns a cursor over the changes, starting at the given revision and position. The caller must
   * close the cursor.
   *
   * @throws IllegalArgumentException if compaction has deleted changes of that revision, or if a
   *     reopened replica has not reached the revision again
   */
  public ChangeCursor changes(long from, int position) {
    if (!hasChanges(from)) {
      throw new IllegalArgumentException("revision " + from + " is not stored");
    }
    return new ChangeCursor(
        store.scan(StoreKeys.history(from, position), StoreKeys.end(StoreKeys.HISTORY)), index);
  }

  /**
   * Returns a key's version at a point in history, given its latest version; null if the key did
   * not exist then.
   */
  @Nullable KeyVersion at(KeyVersion latest, HistoryPosition asOf) {
    KeyVersion version = latest;
    while (version != null && !asOf.includes(version)) {
      version =
          RevisionSkipList.isFirst(version)
              ? null
              : replacedBy(RevisionSkipList.earliestAfter(version, asOf), latest.key());
    }
    if (version == null || version.isDeleted()) {
      return null;
    }
    // Readers keep many versions, and only the index's copy of a key is counted.
    return version == latest ? latest : version.withKey(latest.key());
  }

  private @Nullable KeyVersion replacedBy(ChangeId change, byte[] key) {
    KeyVersion recent = cache.overwrittenBy(change, key);
    return recent != null
        ? recent
        : Change.decode(stored(StoreKeys.history(change.revision(), change.position()))).replaced();
  }

  /**
   * Whether a key existed at a point in history. Unlike {@link #at}, reads from disk only if the
   * key was created after that point.
   */
  boolean existed(KeyVersion latest, HistoryPosition asOf) {
    return (!asOf.includes(latest) && latest.createRevision() <= asOf.completed())
        || at(latest, asOf) != null;
  }

  /** Returns a cursor over one of the {@link StoreKeys key spaces}, which the caller must close. */
  StoreReader.Cursor scan(byte space) {
    return store.scan(StoreKeys.start(space), StoreKeys.end(space));
  }

  static IllegalStateException lost(byte[] key) {
    return new IllegalStateException(
        "the state has lost the record " + HexFormat.of().formatHex(key));
  }

  private byte[] stored(byte[] key) {
    byte[] record = store.get(key);
    if (record == null) {
      throw lost(key);
    }
    return record;
  }
}
