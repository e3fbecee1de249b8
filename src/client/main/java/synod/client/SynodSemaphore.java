package synod.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import synod.client.exception.RefusedException;

/**
 * A fair distributed semaphore, which limits the number of holders across all threads and
 * processes. Permits are granted in request order.
 *
 * <pre>{@code
 * try (Permit permit = new SynodSemaphore(client, "exports", 3).acquire()) {
 *   export();
 * }
 * }</pre>
 *
 * <p>All processes must use the same number of permits. As long as there is a holder or a waiter, a
 * request with another number gets a {@link RefusedException}. Names, timeouts, interrupts, outages
 * and other refusals are handled as by a {@link SynodLock}. Thread-safe.
 */
public final class SynodSemaphore {
  private final LockQueue queue;
  private final byte[] value;

  /** Creates a semaphore with the {@link SynodLock#DEFAULT_TTL}. */
  public SynodSemaphore(SynodClient client, String name, int permits) {
    this(client, name, permits, SynodLock.DEFAULT_TTL);
  }

  /**
   * Creates a semaphore.
   *
   * @param permits the maximum number of holders; at least 1
   * @param ttl how long a permit stays taken after its holder dies; at least one second
   */
  public SynodSemaphore(SynodClient client, String name, int permits, Duration ttl) {
    if (permits < 1) {
      throw new IllegalArgumentException("permits is " + permits + "; it must be at least 1");
    }
    queue = LockQueue.counting(client, name, ttl, permits);
    value = Integer.toString(permits).getBytes(UTF_8);
  }

  /** Waits for a permit. Each call takes another permit, even on the same thread. */
  public Permit acquire() throws InterruptedException {
    return tryAcquire(Duration.ofNanos(Long.MAX_VALUE)).orElseThrow();
  }

  /** Like {@link #acquire}, but returns an empty result if no permit is free. */
  public Optional<Permit> tryAcquire() {
    return LockRequest.awaitUninterruptibly(queue, value, false).map(Permit::new);
  }

  /**
   * Like {@link #acquire}, but returns an empty result when the timeout expires.
   *
   * @param timeout how long to wait, including the round trips to the store; zero to take a permit
   *     only if one is free
   */
  public Optional<Permit> tryAcquire(Duration timeout) throws InterruptedException {
    return LockRequest.await(queue, value, TimeUnit.NANOSECONDS.convert(timeout)).map(Permit::new);
  }
}
