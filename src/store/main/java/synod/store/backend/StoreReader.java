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
