package synod.store.mvcc;

import org.jspecify.annotations.Nullable;
import synod.store.backend.StoreReader;

/** Reads changes in the order in which they were made. Not thread-safe; may block on disk I/O. */
public final class ChangeCursor implements AutoCloseable {
  private final StoreReader.Cursor records;

  ChangeCursor(StoreReader.Cursor records) {
    this.records = records;
  }

  /** Returns the next change; null if there is none. */
  public @Nullable Change next() {
    return records.next() ? Change.decode(records.value()) : null;
  }

  @Override
  public void close() {
    records.close();
  }
}
