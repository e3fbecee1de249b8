package synod.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import synod.model.recipe.RecipeKind;

/**
 * Exposes the request that the locks and the semaphore block on, because the single thread of a
 * simulation cannot block.
 */
public final class SimulatedWaiter {
  /** The semaphore's number of permits. */
  public static final int PERMITS = 2;

  /** What a waiter asks for. */
  public enum Mode {
    EXCLUSIVE,
    READ,
    PERMIT
  }

  private final LockRequest request;

  /**
   * @param nanos how long to wait for other holders and for an unavailable store
   */
  public SimulatedWaiter(SynodClient client, String name, Mode mode, Duration ttl, long nanos) {
    String prefix = prefix(name, mode);
    LockQueue queue =
        switch (mode) {
          case EXCLUSIVE -> LockQueue.exclusive(client, name, prefix, ttl);
          case READ -> LockQueue.exclusive(client, name, prefix, ttl).shared();
          case PERMIT -> LockQueue.counting(client, name, prefix, ttl, PERMITS);
        };
    request = LockRequest.start(queue, queue.value(), nanos);
  }

  /** Returns the prefix of the keys of a lock or a semaphore. */
  public static String prefix(String name, Mode mode) {
    return (mode == Mode.PERMIT ? RecipeKind.SEMAPHORE : RecipeKind.LOCK).prefix(name);
  }

  public CompletionStage<Optional<Ownership>> granted() {
    return request.granted();
  }

  public void withdraw() {
    request.withdraw();
  }
}
