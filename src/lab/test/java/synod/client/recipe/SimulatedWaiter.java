package synod.client.recipe;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import synod.client.SynodClient;

/**
 * Exposes the request that {@link SynodLock}'s methods block on, because the single thread of a
 * simulation cannot block.
 */
public final class SimulatedWaiter {
  private final LockRequest request;

  /**
   * @param waits whether to wait for other holders and for an unavailable store
   */
  public SimulatedWaiter(SynodClient client, String name, Duration ttl, boolean waits) {
    request = LockRequest.start(new LockQueue(client, name, ttl), new byte[0], waits);
  }

  public CompletionStage<Optional<Ownership>> granted() {
    return request.granted();
  }

  public void withdraw() {
    request.withdraw();
  }
}
