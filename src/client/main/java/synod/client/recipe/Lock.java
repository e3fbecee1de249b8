package synod.client.recipe;

import java.time.Duration;
import java.util.Optional;
import synod.client.Pending;
import synod.client.SynodClient;

/**
 * A lock that one holder has at a time, in any thread of any process. Whoever asks first gets it
 * first.
 *
 * <pre>{@code
 * Lock lock = new Lock(client, "backup");
 * try (Ownership held = lock.acquire().await()) {
 *   held.lost().thenAccept(why -> backup.stop());
 *   backup.run(held.token());
 * }
 * }</pre>
 *
 * <p>It isn't reentrant: who has it and asks again waits for himself. Without others that want it,
 * to acquire and to release it takes one round trip each, but for the first time in a while. Any
 * thread may call.
 */
public final class Lock {
  /** For how long others wait at most if a holder dies, unless another time is given. */
  public static final Duration TTL = Duration.ofSeconds(10);

  private static final byte[] NO_VALUE = {};

  private final LockQueue line;

  public Lock(SynodClient client, String name) {
    this(client, name, TTL);
  }

  /**
   * @param ttl how long others wait if a holder dies, at least a second. A holder that can't reach
   *     the store for three quarters of it has lost the lock
   */
  public Lock(SynodClient client, String name, Duration ttl) {
    line = new LockQueue(client, name, ttl);
  }

  /**
   * Waits for the lock, however long that takes. To give up, cancel the result, or interrupt the
   * thread that awaits it.
   *
   * @return fails with a {@link synod.client.exception.RefusedException} or an {@link
   *     synod.client.exception.UnknownOutcomeException} if the store doesn't answer; then this
   *     process doesn't have the lock
   */
  public Pending<Ownership> acquire() {
    return line.enter(NO_VALUE);
  }

  /**
   * Waits for the lock for a limited time.
   *
   * @param patience zero to take it only if nobody has it
   * @return empty if somebody else still has it then
   */
  public Pending<Optional<Ownership>> tryAcquire(Duration patience) {
    return line.enter(NO_VALUE, patience);
  }
}
