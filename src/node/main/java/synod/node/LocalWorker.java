package synod.node;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import synod.client.Worker;
import synod.gateway.Operation;
import synod.gateway.Outcome;

/** Carries out a client's operations by the gateway of a replica in the same JVM. */
final class LocalWorker implements Worker {
  private final LocalGateway gateway;
  private final Duration patience;
  private final CompletableFuture<Object> stopped = new CompletableFuture<>();

  LocalWorker(NodeServices services) {
    gateway = new LocalGateway(services, Runnable::run, Runnable::run);
    patience = services.config().timing().requestTimeout();
    services.system().getWhenTerminated().thenAccept(stopped::complete);
  }

  @Override
  public void submit(Operation operation, Duration timeout, Consumer<Outcome> whenDone) {
    gateway.submit(operation, null, timeout == null ? patience : timeout).thenAccept(whenDone);
  }

  @Override
  public void close() {
    gateway.close();
    stopped.complete(null);
  }

  @Override
  public CompletionStage<?> stopped() {
    return stopped;
  }
}
