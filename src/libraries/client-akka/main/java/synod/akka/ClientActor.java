package synod.akka;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.pattern.StatusReply;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import synod.client.GetResult;
import synod.client.SynodClient;
import synod.client.WriteResult;
import synod.client.config.ClientSettings;
import synod.concurrent.Causes;

/**
 * The client as an actor. It runs in any actor system and needs neither remoting nor a cluster. Its
 * messages are not serializable, so send them from the same JVM.
 *
 * <p>The actor replies to each operation by the operation's deadline, with the result or the
 * exception that {@link SynodClient} describes. Operations in flight at the same time are
 * concurrent: the store may apply them in any order. Strings are encoded as UTF-8.
 */
public final class ClientActor extends AbstractBehavior<ClientActor.Command> {
  /** Messages to this actor. */
  public sealed interface Command {}

  /** Reads a key, linearizably. */
  public record Get(String key, ActorRef<StatusReply<GetResult>> replyTo) implements Command {}

  /** Sets a key unconditionally. */
  public record Put(String key, String value, ActorRef<StatusReply<WriteResult>> replyTo)
      implements Command {}

  /** Deletes a key unconditionally. */
  public record Delete(String key, ActorRef<StatusReply<WriteResult>> replyTo) implements Command {}

  /**
   * Executes any operation of the client, such as a conditional write or a transaction.
   *
   * @param operation starts the operation. The actor calls this function, so it must neither block
   *     nor use the sender's mutable state
   */
  public record Execute<T>(
      Function<SynodClient, CompletionStage<T>> operation, ActorRef<StatusReply<T>> replyTo)
      implements Command {}

  /** Aborts unfinished operations, closes the session and stops the actor. */
  public record Close() implements Command {}

  private final SynodClient client;

  private ClientActor(ActorContext<Command> context, SynodClient client) {
    super(context);
    this.client = client;
  }

  /** Creates an actor with its own client, which is closed when the actor stops. */
  public static Behavior<Command> create(ClientSettings settings) {
    return Behaviors.setup(context -> new ClientActor(context, SynodClient.connect(settings)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Get.class, get -> reply(get.replyTo(), () -> client.get(get.key())))
        .onMessage(Put.class, put -> reply(put.replyTo(), () -> client.put(put.key(), put.value())))
        .onMessage(
            Delete.class, delete -> reply(delete.replyTo(), () -> client.delete(delete.key())))
        .onMessage(Execute.class, execute -> onExecute((Execute<?>) execute))
        .onMessage(Close.class, close -> Behaviors.stopped())
        .onSignal(PostStop.class, stopped -> onPostStop())
        .build();
  }

  private <T> Behavior<Command> onExecute(Execute<T> execute) {
    return reply(execute.replyTo(), () -> execute.operation().apply(client));
  }

  /** Replies with an error if {@code operation} throws, so that it cannot stop the actor. */
  private <T> Behavior<Command> reply(
      ActorRef<StatusReply<T>> replyTo, Supplier<CompletionStage<T>> operation) {
    CompletableFuture.completedFuture(operation)
        .thenCompose(Supplier::get)
        .thenApply(StatusReply::success)
        .exceptionally(failure -> StatusReply.error(Causes.unwrap(failure)))
        .thenAccept(replyTo::tell);
    return this;
  }

  private Behavior<Command> onPostStop() {
    client.closeAsync();
    return this;
  }
}
