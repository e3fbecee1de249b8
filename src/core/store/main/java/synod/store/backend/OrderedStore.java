package synod.store.backend;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The ordered map from byte keys to byte values that holds the replicated state. A crash may lose
 * the most recent commits, but commits are atomic, and a commit is never lost while a later commit
 * survives.
 *
 * <p>The store has one owner at a time; other threads may use only its snapshots. After a failure
 * between {@link #stage} and {@link #commit}, the store must be reopened, which discards the staged
 * changes.
 */
public interface OrderedStore extends StoreReader {
  /**
   * Stages changes for the next commit, so that a large commit need not be held on the heap. Staged
   * changes are immediately visible to {@link #get} and {@link #scan}, but survive a crash only if
   * the commit does.
   */
  void stage(List<Change> changes);

  /**
   * Atomically commits the given changes together with all staged changes. Does not wait for the
   * disk; the commit is guaranteed to be durable only after {@link #flush()}.
   */
  void commit(List<Change> changes);

  /**
   * Returns a snapshot of the current contents, which later commits do not affect. This operation
   * is cheap. Must not be called while changes are staged.
   */
  Snapshot snapshot();

  /**
   * Whether the next commit will first write earlier commits that are waiting in memory. Otherwise
   * a small commit and a snapshot take very little time. Does not block.
   */
  default boolean isBacklogged() {
    return false;
  }

  /** Whether the caller should now call {@link #write()}. Does not block. */
  default boolean wantsWrite() {
    return false;
  }

  /**
   * Starts writing in-memory commits to disk. Blocks if the disk is falling behind. Must not be
   * called while changes are staged.
   */
  default void write() {}

  /** Blocks until all earlier commits are durable. Must not be called while changes are staged. */
  void flush();

  /** The contents of a store after a commit. Any thread may read and close a snapshot. */
  interface Snapshot extends StoreReader, AutoCloseable {
    @Override
    void close();
  }

  /**
   * One change of a commit.
   *
   * @param value null to delete the key; not copied, so it must not be modified
   */
  record Change(byte[] key, byte @Nullable [] value) {
    public Change {
      Objects.requireNonNull(key, "key");
    }
  }
}
