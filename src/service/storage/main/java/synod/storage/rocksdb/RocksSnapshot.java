package synod.storage.rocksdb;

import java.util.concurrent.locks.StampedLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;
import synod.store.backend.OrderedStore;

/** A RocksDB snapshot that any thread may read or close, even at the same time. */
final class RocksSnapshot implements OrderedStore.Snapshot, DatabaseHandle.Resource {
  private final DatabaseHandle handle;
  private final Snapshot snapshot;
  private final ReadOptions read;

  /**
   * Held in shared mode to read the snapshot, and in exclusive mode to free it. Always acquired
   * after the handle's lock.
   */
  private final StampedLock use = new StampedLock();

  RocksSnapshot(DatabaseHandle handle) {
    this.handle = handle;
    snapshot = handle.rocks.getSnapshot();
    read = new ReadOptions().setSnapshot(snapshot);
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return handle.call(
        "read", () -> whileOpen(() -> handle.rocks.get(handle.familyOf(key), read, key)));
  }

  @Override
  public boolean get(byte[] key, byte[] into, int offset, int length) {
    DatabaseHandle.Call<Integer> copy =
        () ->
            handle.rocks.get(handle.familyOf(key), read, key, 0, key.length, into, offset, length);
    return handle.call("read", () -> whileOpen(copy)) == length;
  }

  @Override
  public Cursor scan(byte[] from, byte[] to) {
    return handle.acquire(() -> whileOpen(() -> new RocksCursor(handle, snapshot, from, to)));
  }

  private <T> T whileOpen(DatabaseHandle.Call<T> call) throws RocksDBException {
    long stamp = use.readLock();
    try {
      if (!read.isOwningHandle()) {
        throw new IllegalStateException("the snapshot is closed");
      }
      return call.run();
    } finally {
      use.unlockRead(stamp);
    }
  }

  @Override
  public void close() {
    handle.release(this);
  }

  @Override
  public void free() {
    long stamp = use.writeLock();
    try {
      read.close();
      handle.rocks.releaseSnapshot(snapshot);
    } finally {
      use.unlockWrite(stamp);
    }
  }
}
