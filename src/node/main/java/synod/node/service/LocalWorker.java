package synod.node.service;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import synod.client.internal.Worker;
import synod.model.request.Operation;
import synod.model.request.Outcome;

/** Executes a client's operations through the gateway of a replica in the same JVM. */
public final class LocalWorker implements Worker {
  private final LocalGateway gateway;
  private final Duration defaultTimeout;
  private final CompletableFuture<Object> stopped = new CompletableFuture<>();

  public LocalWorker(NodeServices services) {
    gateway = new LocalGateway(services, Runnable::run, Runnable::run);
    defaultTimeout = services.config().timing().requestTimeout();
    services.system().getWhenTerminated().thenAccept(stopped::complete);
  }

  @Override
  public void submit(Operation operation, Duration timeout, Consumer<Outcome> whenDone) {
    gateway
        .submit(operation, null, timeout == null ? defaultTimeout : timeout)
        .thenAccept(whenDone);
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
