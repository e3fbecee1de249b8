package synod.client;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A fair distributed semaphore, which limits the number of holders across all threads and
 * processes. Permits are granted in request order.
 *
 * <pre>{@code
 * try (Permit permit = client.semaphore("exports", 3).acquire()) {
 *   export();
 * }
 * }</pre>
 *
 * <p>A request is granted when fewer earlier requests remain than its own process has permits. The
 * number can therefore change in a rolling update: meanwhile there are at most as many holders as
 * the larger number allows, and requests with that number may overtake the others. Timeouts,
 * interrupts, outages and refusals are handled as by a {@link SynodLock}. Thread-safe.
 */
public final class SynodSemaphore {
  private final LockQueue queue;

  SynodSemaphore(LockQueue queue) {
    this.queue = queue;
  }

  /** Waits for a permit. Each call takes another permit, even on the same thread. */
  public Permit acquire() throws InterruptedException {
    return new Permit(LockRequest.await(queue, LockRequest.FOREVER).orElseThrow());
  }

  /** Like {@link #acquire}, but returns an empty result if no permit is free. */
  public Optional<Permit> tryAcquire() {
    return LockRequest.awaitUninterruptibly(queue, 0).map(Permit::new);
  }

  /** Like {@link #acquire}, with a timeout as in {@link SynodLock#tryAcquire(Duration)}. */
  public Optional<Permit> tryAcquire(Duration timeout) throws InterruptedException {
    return LockRequest.await(queue, TimeUnit.NANOSECONDS.convert(timeout)).map(Permit::new);
  }

  /** Holds a permit for the duration of a task, as {@link SynodLock#withLockAsync} describes. */
  public <T> Pending<T> withPermitAsync(Function<Permit, ? extends CompletionStage<T>> task) {
    Objects.requireNonNull(task, "task");
    return LockRequest.<T>scoped(queue, held -> task.apply(new Permit(held)));
  }

  /** Like {@link #acquire}, but does not block; see {@link SynodLock#acquireAsync}. */
  public Pending<Permit> acquireAsync() {
    return LockRequest.submit(queue, LockRequest.FOREVER, held -> new Permit(held.orElseThrow()));
  }

  /** Like {@link #acquireAsync}, with a timeout as in {@link SynodLock#tryAcquire(Duration)}. */
  public Pending<Optional<Permit>> tryAcquireAsync(Duration timeout) {
    return LockRequest.submit(
        queue, TimeUnit.NANOSECONDS.convert(timeout), held -> held.map(Permit::new));
  }
}
