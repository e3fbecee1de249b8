package synod.server;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.concurrent.Worker;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.NodeApi;
import synod.node.Synod;
import synod.node.request.RequestService;
import synod.store.log.Descriptions;

/**
 * Executes a client's operations through the gateway of a replica in the same JVM. It stops when it
 * is closed or the replica stops.
 */
public final class LocalWorker implements Worker {
  private final Synod replica;

  private final CompletableFuture<Object> stopped = new CompletableFuture<>();

  public LocalWorker(Synod replica) {
    this.replica = replica;
    replica.whenEnded().thenAccept(stopped::complete);
  }

  @Override
  public void submit(Operation operation, @Nullable Duration timeout, Consumer<Outcome> whenDone) {
    if (!RequestLog.shouldLog(operation)) {
      execute(operation, timeout, whenDone);
      return;
    }
    String node = replica.api().config().self().name();
    String request = Descriptions.of(operation);

    long start = System.nanoTime();
    RequestLog.received(node, request, "its application");
    execute(
        operation,
        timeout,
        outcome -> {
          RequestLog.answered(node, request, Descriptions.of(outcome), System.nanoTime() - start);
          whenDone.accept(outcome);
        });
  }

  private void execute(
      Operation operation, @Nullable Duration timeout, Consumer<Outcome> whenDone) {
    NodeApi nodeApi = replica.api();
    RequestService requests = nodeApi.requests();
    Optional<Outcome> tooShort = requests.refusalOfTtl(operation);
    if (tooShort.isPresent()) {
      whenDone.accept(tooShort.get());
      return;
    }
    Duration limit = timeout == null ? nodeApi.config().timing().requestTimeout() : timeout;
    requests
        .submitAsNode(operation, null, limit)
        .whenComplete(
            (done, failure) ->
                whenDone.accept(
                    failure == null
                        ? done
                        : new Outcome.Unknown("the reply cannot be read: " + failure)));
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
