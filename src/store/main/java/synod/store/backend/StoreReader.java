package synod.store.backend;

/**
 * Read access to an ordered map of bytes. Keys are compared as unsigned bytes. Calls may block on
 * the disk.
 */
public interface StoreReader {
  /** The value of a key, or null. The caller must not modify it. */
  byte[] get(byte[] key);

  /**
   * A cursor over the keys in {@code [from, to)}, in order. It does not see later changes. The
   * caller must close it.
   */
  Cursor scan(byte[] from, byte[] to);

  /** Positioned on an entry after each {@link #next()} that returned true. */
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
