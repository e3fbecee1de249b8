package synod.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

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
   * @param waits whether to wait for other holders and for an unavailable store
   */
  public SimulatedWaiter(SynodClient client, String name, Mode mode, Duration ttl, boolean waits) {
    LockQueue queue =
        switch (mode) {
          case EXCLUSIVE -> LockQueue.exclusive(client, name, ttl);
          case READ -> LockQueue.shared(client, name, ttl);
          case PERMIT -> LockQueue.counting(client, name, ttl, PERMITS);
        };
    request = LockRequest.start(queue, new byte[0], waits);
  }

  public CompletionStage<Optional<Ownership>> granted() {
    return request.granted();
  }

  public void withdraw() {
    request.withdraw();
  }
}
