package synod.store.mvcc;

import java.util.function.Consumer;
import synod.store.backend.ChecksummedStore;
import synod.store.backend.StateRecord;
import synod.store.backend.StoreKeys;
import synod.store.backend.StoreReader;

/**
 * Writes the history, which has one record for each {@link Change}, keyed by revision and position.
 * Watches read these records in order, and historical reads use them to find earlier versions.
 *
 * <p>A compaction takes effect immediately. A sweep then deletes the obsolete records, together
 * with the values that those changes replaced, a bounded number per log entry. Like the rest of the
 * state, the sweep depends only on the log.
 *
 * <p>Invariants: every change from {@code (oldestRevision, oldestPosition)} on has a record; a
 * value is stored until the change that replaced it is swept; {@code bytes} is the size of the
 * records and of the replaced values.
 */
public final class HistoryStore {
  private final ChecksummedStore records;
  private long compactedThrough;
  private long oldestRevision;
  private int oldestPosition;
  private long bytes;

  public HistoryStore(ChecksummedStore records, StateRecord state) {
    this.records = records;
    this.compactedThrough = state.compactedThrough();
    this.oldestRevision = state.oldestRevision();
    this.oldestPosition = state.oldestPosition();
    this.bytes = state.historyBytes();
  }

  /** The compacted revision. New requests cannot read changes up to and including this revision. */
  public long compactedThrough() {
    return compactedThrough;
  }

  /** Whether any compacted changes are still waiting to be deleted. */
  public boolean isSweeping() {
    return oldestRevision <= compactedThrough;
  }

  /** The revision at which the deletion of compacted changes continues. */
  public long oldestRevision() {
    return oldestRevision;
  }

  /**
   * The position within {@link #oldestRevision} at which the deletion of compacted changes
   * continues.
   */
  public int oldestPosition() {
    return oldestPosition;
  }

  /** The size of the history in bytes. */
  public long bytes() {
    return bytes;
  }

  /** The latest revision in which compacted changes may already have been deleted. */
  long swept() {
    return oldestPosition == 0 ? oldestRevision - 1 : oldestRevision;
  }

  /**
   * Compacts the history up to a revision.
   *
   * @param revision must not exceed the store's revision
   */
  public void compact(long revision) {
    compactedThrough = Math.max(compactedThrough, revision);
  }

  void add(Change change) {
    byte[] key = StoreKeys.history(change.version().modRevision(), change.version().position());
    byte[] record = change.encode();
    records.put(key, null, record);
    bytes += size(change, key, record);
  }

  /**
   * Deletes up to {@code limit} compacted changes.
   *
   * @param onDeletion called with the tombstone of each key deletion that is removed from the
   *     history
   */
  void sweep(long limit, Consumer<KeyVersion> onDeletion) {
    byte[] from = StoreKeys.history(oldestRevision, oldestPosition);
    try (StoreReader.Cursor cursor =
        records.scan(from, StoreKeys.history(compactedThrough + 1, 0))) {
      for (long left = limit; cursor.next(); left--) {
        byte[] record = cursor.value();
        Change change = Change.decode(record);
        if (left == 0) {
          oldestRevision = change.version().modRevision();
          oldestPosition = change.version().position();
          return;
        }
        byte[] key = cursor.key();
        records.delete(key, record);
        bytes -= size(change, key, record);
        KeyVersion replaced = change.obsoleteValue();
        if (replaced != null) {
          records.deleteUnread(replaced.valueKey(), replaced.valueHash(), replaced.valueBytes());
        }
        if (change.version().isDeleted()) {
          onDeletion.accept(change.version());
        }
      }
    }
    oldestRevision = compactedThrough + 1;
    oldestPosition = 0;
  }

  private static long size(Change change, byte[] key, byte[] record) {
    KeyVersion replaced = change.obsoleteValue();
    return key.length + record.length + (replaced == null ? 0 : replaced.valueBytes());
  }
}
