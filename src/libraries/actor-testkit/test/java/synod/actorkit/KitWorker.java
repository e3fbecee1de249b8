package synod.actorkit;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.platform.concurrent.Worker;

/**
 * Lets a Java client use the way on which the test kit sends its own requests. The kit's cluster
 * runs on the thread that submits an operation.
 */
public final class KitWorker implements Worker {
  private final PaxosTestKit kit;
  private final String node;
  private final CompletableFuture<Object> stopped = new CompletableFuture<>();

  public KitWorker(PaxosTestKit kit, String node) {
    this.kit = kit;
    this.node = node;
  }

  @Override
  public void submit(Operation operation, @Nullable Duration timeout, Consumer<Outcome> whenDone) {
    Duration limit = timeout == null ? Duration.ofSeconds(5) : timeout;
    Outcome outcome;
    synchronized (kit) {
      outcome = kit.await(kit.node(node).api.execute(operation, limit).toCompletableFuture());
    }
    whenDone.accept(outcome);
  }

  @Override
  public void close() {
    stopped.complete(null);
  }

  @Override
  public CompletionStage<?> stopped() {
    return stopped;
  }
}
