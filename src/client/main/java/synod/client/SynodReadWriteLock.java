package synod.client;

import java.time.Duration;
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
 * <p>A thread that has locked the write lock may also lock the read lock. Other readers then wait
 * until the thread has unlocked both. A thread that has locked only the read lock cannot upgrade:
 * the write lock throws an {@link IllegalStateException}. These rules apply within one {@code
 * SynodReadWriteLock} object, and not to ownerships from {@link SynodLock#acquire}, which belong to
 * no thread. Thread-safe.
 */
public final class SynodReadWriteLock implements ReadWriteLock {
  private final SynodLock write;
  private final SynodLock read;

  /** Creates a lock with the {@link SynodLock#DEFAULT_TTL}. */
  public SynodReadWriteLock(SynodClient client, String name) {
    this(client, name, SynodLock.DEFAULT_TTL);
  }

  /**
   * Creates a lock.
   *
   * @param ttl how long waiters may be blocked after a holder dies; at least one second
   */
  public SynodReadWriteLock(SynodClient client, String name, Duration ttl) {
    write = new SynodLock(client, name, ttl);
    read = new SynodLock(write);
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
