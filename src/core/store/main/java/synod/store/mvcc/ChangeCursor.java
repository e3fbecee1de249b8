package synod.store.mvcc;

import org.jspecify.annotations.Nullable;
import synod.store.backend.StoreReader;

/** Reads changes in the order in which they were made. Not thread-safe; may block on disk I/O. */
public final class ChangeCursor implements AutoCloseable {
  /** A shorter key takes no more memory than the rest of its change, so it is not looked up. */
  private static final int SHARED_FROM_BYTES = 128;

  private final StoreReader.Cursor records;
  private final KeyIndex index;

  ChangeCursor(StoreReader.Cursor records, KeyIndex index) {
    this.index = index;
    this.records = records;
  }

  /** Returns the next change; null if there is none. */
  public @Nullable Change next() {
    return records.next() ? withSharedKey(Change.decode(records.value())) : null;
  }

  /** Readers keep changes while they wait for memory, and only the index's keys are counted. */
  private Change withSharedKey(Change change) {
    byte[] key = change.version().key();
    KeyVersion latest = key.length < SHARED_FROM_BYTES ? null : index.get(key);
    if (latest == null) {
      return change;
    }
    KeyVersion replaced = change.replaced();
    return new Change(
        change.version().withKey(latest.key()),
        replaced == null ? null : replaced.withKey(latest.key()));
  }

  @Override
  public void close() {
    records.close();
  }
}
