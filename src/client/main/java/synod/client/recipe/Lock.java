package synod.client.recipe;

import java.time.Duration;
import java.util.Optional;
import synod.client.Pending;
import synod.client.SynodClient;

/**
 * A fair distributed lock: it has one holder at a time across all threads and processes, and is
 * granted in request order.
 *
 * <pre>{@code
 * Lock lock = new Lock(client, "backup");
 * try (Ownership held = lock.acquire().await()) {
 *   held.lost().thenAccept(why -> backup.stop());
 *   backup.run(held.token());
 * }
 * }</pre>
 *
 * <p>The lock is not reentrant: a holder that acquires it again deadlocks. Without contention,
 * acquiring and releasing take one round trip each, plus one to grant a lease if the client has no
 * spare lease. Thread-safe.
 */
public final class Lock {
  /** The default TTL: the longest time that waiters are blocked after a holder dies. */
  public static final Duration TTL = Duration.ofSeconds(10);

  private static final byte[] NO_VALUE = {};

  private final LockQueue queue;

  public Lock(SynodClient client, String name) {
    this(client, name, TTL);
  }

  /**
   * Creates a lock.
   *
   * @param ttl how long waiters may be blocked after a holder dies; at least one second. A holder
   *     that cannot reach the store for three quarters of the TTL loses the lock
   */
  public Lock(SynodClient client, String name, Duration ttl) {
    queue = new LockQueue(client, name, ttl);
  }

  /**
   * Acquires the lock, waiting indefinitely. To give up, cancel the result or interrupt the thread
   * that awaits it.
   *
   * @return the ownership; fails with a {@link synod.client.exception.RefusedException} or an
   *     {@link synod.client.exception.UnknownOutcomeException} if the store does not respond, in
   *     which case this process does not hold the lock
   */
  public Pending<Ownership> acquire() {
    return queue.enter(NO_VALUE);
  }

  /**
   * Acquires the lock, waiting for a limited time.
   *
   * @param timeout how long to wait; zero to acquire the lock only if it is free
   * @return the ownership, or empty if the lock is still held when the timeout expires
   */
  public Pending<Optional<Ownership>> tryAcquire(Duration timeout) {
    return queue.enter(NO_VALUE, timeout);
  }
}
