package synod.store.backend;

import org.jspecify.annotations.Nullable;

/**
 * Read access to an ordered map from byte keys to byte values. Keys are compared as unsigned bytes.
 * Calls may block on disk I/O.
 */
public interface StoreReader {
  /**
   * Returns the value of a key, or null if the key does not exist. The caller must not modify the
   * value.
   */
  byte @Nullable [] get(byte[] key);

  /**
   * Copies the value of a key into an array, which saves a copy if the store is outside the heap.
   *
   * @return false if the key does not exist or its value does not have the given length
   */
  default boolean get(byte[] key, byte[] into, int offset, int length) {
    byte[] value = get(key);
    if (value == null || value.length != length) {
      return false;
    }
    System.arraycopy(value, 0, into, offset, length);
    return true;
  }

  /**
   * Returns a cursor over the keys in {@code [from, to)}, in order. The cursor does not see later
   * changes, and the caller must close it.
   */
  Cursor scan(byte[] from, byte[] to);

  /**
   * Iterates over a range of entries. The cursor is positioned on an entry whenever {@link #next()}
   * has returned true.
   */
  interface Cursor extends AutoCloseable {
    boolean next();

    /**
     * Repositions the cursor: the next entry is the first one at or after this key.
     *
     * @param key within the cursor's range
     */
    void seek(byte[] key);

    byte[] key();

    byte[] value();

    @Override
    void close();
  }
}
