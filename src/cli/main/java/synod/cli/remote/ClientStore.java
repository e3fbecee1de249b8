package synod.cli.remote;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import synod.akka.ClientActor;
import synod.cli.io.CancelledException;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Text;
import synod.client.Range;
import synod.client.ReadOptions;
import synod.client.SynodClient;
import synod.client.Txn;
import synod.client.TxnResult;
import synod.client.WriteOptions;
import synod.client.WriteResult;
import synod.client.config.ClientSettings;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;
import synod.client.internal.Worker;
import synod.model.KeyRange;
import synod.model.Query.KeyAnswer;
import synod.model.Query.PageAnswer;
import synod.model.request.Operation;
import synod.model.request.Outcome;

/**
 * Accesses the store through the client actor, which retries writes safely in its session. The
 * actor system starts in the background, since that takes a second.
 */
public final class ClientStore implements Store, AutoCloseable {
  private static final Config QUIET =
      ConfigFactory.parseString(
          """
          akka {
            loglevel = ERROR
            stdout-loglevel = OFF
            daemonic = on
            # Nothing is serialized or looked up here, and their start takes long.
            library-extensions = []
            actor.typed.library-extensions = []
            jvm-exit-on-fatal-error = off
            coordinated-shutdown.run-by-jvm-shutdown-hook = off
          }
          """);

  private final CompletableFuture<SynodClient> client;

  public ClientStore(ClientSettings settings) {
    client =
        CompletableFuture.supplyAsync(
            () ->
                new SynodClient(
                    new Actor(
                        ActorSystem.create(
                            ClientActor.create(settings),
                            "synod-console",
                            QUIET.withFallback(ConfigFactory.defaultReference())))));
  }

  /** A worker that forwards the console's operations to the client actor. */
  private record Actor(ActorSystem<ClientActor.Command> system) implements Worker {
    /** The ask timeout. It is only a backstop: the actor answers each operation by its deadline. */
    private static final Duration LONGEST = Duration.ofHours(1);

    @Override
    public void submit(Operation operation, Duration timeout, Consumer<Outcome> whenDone) {
      AskPattern.<ClientActor.Command, Outcome>ask(
              system,
              replyTo -> new ClientActor.Execute(operation, timeout, replyTo),
              LONGEST,
              system.scheduler())
          // Scala's future would otherwise start a thread for each answer on a small machine.
          .thenAcceptAsync(whenDone, Runnable::run);
    }

    @Override
    public void close() {
      system.tell(new ClientActor.Close());
    }

    @Override
    public CompletionStage<?> stopped() {
      return system.getWhenTerminated();
    }
  }

  @Override
  public WriteResult put(byte[] key, byte[] value, WriteOptions options) {
    return await(store -> store.put(key, value, options));
  }

  /**
   * Puts several keys in one revision.
   *
   * @param puts console lines, each with the command, key and value
   * @return a result with two steps per put; the second step holds the key's metadata
   */
  public TxnResult putAll(List<List<String>> puts) {
    return await(
        store -> {
          Txn all = store.transaction();
          for (List<String> put : puts) {
            KeyRange key = KeyRange.of(Text.utf8(put.get(1)));
            all.put(put.get(1), put.get(2)).get(Range.of(key).keysOnly());
          }
          return all.commit();
        });
  }

  @Override
  public WriteResult delete(byte[] key, WriteOptions options) {
    return await(store -> store.delete(key, options));
  }

  @Override
  public KeyAnswer get(byte[] key, ReadOptions options) {
    return await(store -> store.get(key, options));
  }

  @Override
  public PageAnswer list(byte[] prefix, byte[] after, int limit, ReadOptions options) {
    return await(store -> store.list(prefix, after, limit, options));
  }

  private <T> T await(Function<SynodClient, CompletionStage<T>> operation) {
    try {
      return client.thenCompose(operation).toCompletableFuture().get();
    } catch (InterruptedException e) {
      throw new CancelledException(e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RefusedException refused) {
        throw refused;
      }
      if (e.getCause() instanceof UnknownOutcomeException unknown) {
        throw unknown;
      }
      throw new CommandFailedException("the client failed: " + e.getCause().getMessage(), e);
    }
  }

  @Override
  public void close() {
    client.thenAccept(SynodClient::close).exceptionally(neverStarted -> null).join();
  }
}
