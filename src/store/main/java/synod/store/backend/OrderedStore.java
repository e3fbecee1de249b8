package synod.store.backend;

import java.util.List;
import java.util.Objects;

/**
 * The ordered map of bytes that the replicated state lives in. One owner at a time; calls may block
 * on the disk, except for {@link #isInMemory}, {@link #wantsWrite} and a {@link #get} of what is in
 * memory. Keys are compared as unsigned bytes.
 */
public interface OrderedStore {
  /** The value of a key, or null. Nobody may write to it. */
  byte[] get(byte[] key);

  /** Whether {@link #get} would answer for this key without waiting for the disk. */
  default boolean isInMemory(byte[] key) {
    return false;
  }

  /**
   * A cursor over the keys in {@code [from, to)}, in order, on the state as it is now; to be closed
   * by the caller.
   */
  Cursor scan(byte[] from, byte[] to);

  /**
   * Commits the changes atomically: a crash may lose the latest commits, but never a part of one
   * and never an earlier one alone. On return they can be read; they are not durable before {@link
   * #flush()}.
   */
  void commit(List<Change> changes);

  /**
   * Deletes all keys in {@code [from, to)}, as a commit of its own. Only for keys whose puts are
   * durable, and which do no harm if they reappear after a crash.
   */
  void deleteRange(byte[] from, byte[] to);

  /** Whether so much is buffered in memory that it is time for a {@link #write()}. */
  default boolean wantsWrite() {
    return false;
  }

  /** Hands what is buffered in memory to the disk, which need not make it durable. */
  default void write() {}

  /** On return every earlier commit is durable. */
  void flush();

  /**
   * One change of a commit.
   *
   * @param value null to delete the key; kept as it is: nobody may write to it
   * @param putOnce of a deletion: the key is only ever put once, so if that put isn't written yet,
   *     neither has to be
   */
  record Change(byte[] key, byte[] value, boolean putOnce) {
    public Change {
      Objects.requireNonNull(key, "key");
    }

    public Change(byte[] key, byte[] value) {
      this(key, value, false);
    }
  }

  /** Stands on an entry after each {@link #next()} that returned true. */
  interface Cursor extends AutoCloseable {
    boolean next();

    /**
     * Goes to another place: the next entry is the first one at or behind this key.
     *
     * @param key one of those that the cursor is over
     */
    void seek(byte[] key);

    byte[] key();

    byte[] value();

    @Override
    void close();
  }
}
