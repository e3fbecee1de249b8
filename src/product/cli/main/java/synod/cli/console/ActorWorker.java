package synod.cli.console;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.akka.ClientActor;
import synod.client.SynodClient;
import synod.client.access.InternalClient;
import synod.client.config.ClientSettings;
import synod.client.internal.ConnectionException;
import synod.client.internal.Operations;
import synod.logging.Log;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.platform.concurrent.Causes;
import synod.platform.concurrent.Worker;

/**
 * Forwards the console's operations to a {@link ClientActor}. The actor system is started in the
 * background, because its startup takes about a second.
 */
public final class ActorWorker implements Worker, ConnectionException.Source {
  private static final Config QUIET =
      ConfigFactory.parseString(
          """
          akka {
            loglevel = ERROR
            stdout-loglevel = OFF
            daemonic = on
            # The package does not contain Akka's default modules, and the console serializes nothing.
            serialization.jackson.jackson-modules = []
            jvm-exit-on-fatal-error = off
            coordinated-shutdown.run-by-jvm-shutdown-hook = off
          }
          """);

  /** The ask timeout. This is only a safety net, because the actor replies at once. */
  private static final Duration LONGEST = Duration.ofHours(1);

  private final CompletableFuture<ActorSystem<ClientActor.Command>> started;
  private final CompletionStage<?> stopped;
  private final AtomicBoolean isClosing = new AtomicBoolean();

  /** The operations of the actor's client; null before the first operation. */
  private volatile @Nullable Operations latest;

  public ActorWorker(ClientSettings settings) {
    started =
        CompletableFuture.supplyAsync(
            () ->
                ActorSystem.create(
                    ClientActor.create(settings),
                    "synod-console",
                    QUIET.withFallback(ConfigFactory.defaultReference())),
            task -> new Thread(task).start());
    stopped = started.thenCompose(ActorSystem::getWhenTerminated);
  }

  @Override
  public void submit(Operation operation, @Nullable Duration timeout, Consumer<Outcome> whenDone) {
    execute(
            client -> {
              Operations operations = InternalClient.operations(client);
              latest = operations;
              return operations.outcome(operation, timeout);
            })
        .exceptionally(
            failure ->
                new Outcome.Unknown("the client failed: " + Causes.message(Causes.unwrap(failure))))
        .thenAccept(whenDone)
        .whenComplete(ActorWorker::logFailure);
  }

  @Override
  public @Nullable ConnectionException connectionFailures() {
    Operations operations = latest;
    return operations == null ? null : operations.connectionFailures();
  }

  @Override
  public void onStoreReplaced(Runnable listener) {
    configure(operations -> operations.onStoreReplaced(listener));
  }

  /** Waits for the actor system, so that no later operation can overtake the listener. */
  @Override
  public void onAnswer(Consumer<String> listener) {
    started.join();
    configure(operations -> operations.onAnswer(listener));
  }

  /** Waits for the actor system, so that no later operation can overtake the choice. */
  @Override
  public void useOnly(@Nullable Target node) {
    started.join();
    configure(operations -> operations.useOnly(node));
  }

  private void configure(Consumer<Operations> change) {
    execute(
            client -> {
              change.accept(InternalClient.operations(client));
              return CompletableFuture.completedStage(true);
            })
        .whenComplete(ActorWorker::logFailure);
  }

  /**
   * The actor replies with the task's unfinished stage. Otherwise, later operations would wait for
   * that stage, which may be the long poll of a watch.
   */
  private <T> CompletionStage<T> execute(Function<SynodClient, CompletionStage<T>> task) {
    return started.thenCompose(
        system ->
            AskPattern.<ClientActor.Command, CompletionStage<T>>askWithStatus(
                    system,
                    replyTo ->
                        new ClientActor.Execute<>(
                            client -> CompletableFuture.completedStage(task.apply(client)),
                            replyTo),
                    LONGEST,
                    system.scheduler())
                // Continue inline. Otherwise, on small machines, Scala's future would start
                // a new thread for each reply.
                .thenComposeAsync(reply -> reply, Runnable::run));
  }

  private static void logFailure(@Nullable Object result, @Nullable Throwable failure) {
    if (failure != null) {
      Log.of(ActorWorker.class).error("the console's client has failed", failure);
    }
  }

  /** An actor that stops does not wait for its client, whose last notices could then be lost. */
  @Override
  public void close() {
    if (isClosing.getAndSet(true)) {
      return;
    }
    execute(client -> client.closeAsync().thenApply(closed -> true))
        .whenComplete(ActorWorker::logFailure)
        .whenComplete((closed, failure) -> started.join().tell(new ClientActor.Close()));
  }

  @Override
  public CompletionStage<?> stopped() {
    return stopped;
  }
}
