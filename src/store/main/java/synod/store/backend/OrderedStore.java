package synod.store.backend;

import java.util.List;
import java.util.Objects;

/**
 * The ordered map of bytes that holds the replicated state. A crash may lose the latest commits,
 * but never a part of a commit and never an earlier commit alone.
 *
 * <p>It has one owner at a time; only its snapshots are for other threads. After a failure between
 * {@link #stage} and {@link #commit} the store must be reopened, which discards the staged steps.
 */
public interface OrderedStore extends StoreReader {
  /**
   * Adds a step to the next commit, so that a large commit need not be held on the heap. {@link
   * #get} and {@link #scan} see it at once. It survives a crash only if that commit does.
   */
  void stage(List<Change> changes);

  /**
   * Completes the staged steps with these changes, atomically. Does not wait for the disk: the
   * commit is not durable before {@link #flush()}.
   */
  void commit(List<Change> changes);

  /** The current contents, which later commits do not change. Cheap. Only between commits. */
  Snapshot snapshot();

  /** Whether it is time for a {@link #write()}. Does not block. */
  default boolean wantsWrite() {
    return false;
  }

  /**
   * Starts writing the commits that are only in memory. Blocks while the disk lags. Only between
   * commits.
   */
  default void write() {}

  /** On return every earlier commit is durable. Only between commits. */
  void flush();

  /** The contents of a store after one commit. Any thread may read and close it. */
  interface Snapshot extends StoreReader, AutoCloseable {
    @Override
    void close();
  }

  /**
   * One change of a commit.
   *
   * @param value null to delete the key; not copied, so it must not be modified
   */
  record Change(byte[] key, byte[] value) {
    public Change {
      Objects.requireNonNull(key, "key");
    }
  }
}
