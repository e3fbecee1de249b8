package synod.simulation.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import synod.client.Ownership;
import synod.client.SynodClient;
import synod.client.access.InternalClient;
import synod.client.internal.ClientAccess;
import synod.model.recipe.QueueRule;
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

  private final ClientAccess.Waiter<Ownership> request;

  /**
   * @param nanos how long to wait for other holders and for an unavailable store
   */
  public SimulatedWaiter(SynodClient client, String name, Mode mode, Duration ttl, long nanos) {
    String prefix = prefix(name, mode);
    byte[] keys = prefix.getBytes(UTF_8);
    QueueRule rule =
        switch (mode) {
          case EXCLUSIVE -> QueueRule.exclusive(keys);
          case READ -> QueueRule.shared(keys);
          case PERMIT -> QueueRule.counting(keys, PERMITS);
        };
    request = InternalClient.waiter(client, name, prefix, ttl, rule, nanos);
  }

  /** Returns the prefix of the keys of a lock or a semaphore. */
  public static String prefix(String name, Mode mode) {
    return (mode == Mode.PERMIT ? RecipeKind.SEMAPHORE : RecipeKind.LOCK).prefix(name);
  }

  public CompletionStage<Optional<Ownership>> granted() {
    return request.granted();
  }

  public void withdraw() {
    request.withdrawal().run();
  }
}
