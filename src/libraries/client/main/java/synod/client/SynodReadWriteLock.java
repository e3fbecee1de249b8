package synod.client;

import java.util.concurrent.locks.ReadWriteLock;

/**
 * A fair distributed lock that is held either by one writer or by any number of readers. A reader
 * waits for earlier writers, and a writer waits for all earlier requests, so neither can starve.
 * Both locks have the methods and guarantees of a {@link SynodLock}. The write lock is the same
 * lock as a {@code SynodLock} with this name.
 *
 * <p>A writer's fencing token is higher than the tokens of all earlier holders, and lower than the
 * tokens of all later holders. Concurrent readers have different tokens, so compare a reader's
 * token only with the highest token of a writer.
 *
 * <p>To take a read lock that your thread already holds, use {@code withLock} or {@code lock()}. A
 * second {@code acquire()} can deadlock: it queues after any waiting writer, and that writer waits
 * for your first read lock.
 *
 * <p>A writer can downgrade to a reader without letting another writer in: it locks the read lock
 * and then unlocks the write lock, or passes its ownership to {@link #downgrade}. A reader cannot
 * upgrade. A thread that has locked or acquired one lock gets an {@link IllegalStateException}
 * instead of waiting for the other lock, until that ownership is released. {@link
 * SynodLock#acquireAsync} has no such check. Thread-safe.
 */
public final class SynodReadWriteLock implements ReadWriteLock {
  private final LockQueue writers;
  private final SynodLock write;
  private final SynodLock read;

  SynodReadWriteLock(LockQueue writers) {
    this.writers = writers;
    write = new SynodLock(writers);
    read = new SynodLock(writers.shared());
  }

  /**
   * Turns an acquired ownership of the write lock into an ownership of the read lock, with the same
   * token. The caller must have stopped writing.
   *
   * @return completes when other readers are admitted; fails with a {@link
   *     synod.client.exception.LockLostException} if the ownership has ended. If it fails because
   *     no node responds, the client keeps trying in the background
   * @throws IllegalArgumentException if the ownership is not from this write lock
   */
  public Pending<Void> downgrade(Ownership writing) {
    if (writing.queue().isShared() || !writing.queue().prefix().equals(writers.prefix())) {
      throw new IllegalArgumentException(
          writing.name() + " is not an ownership of the write lock " + writers.name());
    }
    return Pending.of(writing.downgrade());
  }

  @Override
  public SynodLock readLock() {
    return read;
  }

  @Override
  public SynodLock writeLock() {
    return write;
  }
}
