package synod.storage.rocksdb;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import synod.store.backend.StoreReader.Cursor;

/**
 * A cursor that iterates over both column families in turn. It adds checks that RocksDB lacks: a
 * native iterator crashes the process if it is used while not positioned on an entry. Not
 * thread-safe.
 */
final class RocksCursor implements Cursor, DatabaseHandle.Resource {
  private final DatabaseHandle handle;
  private final Slice upper;
  private final ReadOptions read;

  /**
   * The iterators of the first and the last column family in the range; usually the same object.
   */
  private final RocksIterator first;

  private final RocksIterator last;

  /** The iterator that is positioned on the current entry; null if there is no such entry. */
  private @Nullable RocksIterator current;

  /** The key to seek to on the next move; null to continue from the current entry. */
  private byte @Nullable [] target;

  /**
   * @param snapshot null to read the latest contents, which only the writing thread may do
   */
  RocksCursor(DatabaseHandle handle, @Nullable Snapshot snapshot, byte[] from, byte[] to) {
    this.handle = handle;
    target = from.clone();
    upper = new Slice(to);
    boolean spans =
        !DatabaseHandle.isValue(from) && Arrays.compareUnsigned(to, DatabaseHandle.FIRST_VALUE) > 0;
    read = new ReadOptions().setSnapshot(snapshot).setIterateUpperBound(upper);
    // Values are scanned only for verification, which must not evict cached values that clients
    // read.
    read.setFillCache(!spans && !DatabaseHandle.isValue(from));
    first = handle.rocks.newIterator(handle.familyOf(from), read);
    last = spans ? handle.rocks.newIterator(handle.values(), read) : first;
  }

  @Override
  public boolean next() {
    return handle.call("read", this::move);
  }

  private boolean move() throws RocksDBException {
    requireOpen();
    RocksIterator moved = current;
    current = null;
    if (target != null) {
      moved = DatabaseHandle.isValue(target) ? last : first;
      moved.seek(target);
      target = null;
    } else if (moved != null) {
      moved.next();
    } else {
      return false;
    }
    if (moved.isValid()) {
      current = moved;
      return true;
    }
    moved.status();
    if (moved == last) {
      return false;
    }
    target = DatabaseHandle.FIRST_VALUE;
    return move();
  }

  @Override
  public void seek(byte[] key) {
    target = key.clone();
    current = null;
  }

  @Override
  public byte[] key() {
    return handle.call("read", () -> entry().key());
  }

  @Override
  public byte[] value() {
    return handle.call("read", () -> entry().value());
  }

  private RocksIterator entry() {
    requireOpen();
    if (current == null) {
      throw new IllegalStateException("the cursor has no current entry");
    }
    return current;
  }

  private void requireOpen() {
    if (!first.isOwningHandle()) {
      throw new IllegalStateException("the cursor is closed");
    }
  }

  @Override
  public void close() {
    handle.release(this);
  }

  @Override
  public void free() {
    first.close();
    last.close();
    read.close();
    upper.close();
  }
}
