package synod.akka;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import synod.client.InternalClient;
import synod.client.SynodClient;
import synod.client.config.ClientSettings;
import synod.model.request.Operation;
import synod.model.request.Outcome;

/**
 * The client as an actor. It accepts operations as messages and replies to each with an {@link
 * Outcome} by the operation's deadline. It runs in any actor system and needs neither remoting nor
 * a cluster.
 *
 * <p>Operations in flight at the same time are concurrent: the store may apply them in any order.
 */
public final class ClientActor extends AbstractBehavior<ClientActor.Command> {
  /** Messages to this actor. */
  public sealed interface Command {}

  /**
   * Executes one operation.
   *
   * @param timeout the operation's timeout, or null for the client's default
   */
  public record Execute(Operation operation, @Nullable Duration timeout, ActorRef<Outcome> replyTo)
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
        .onMessage(Execute.class, this::onExecute)
        .onMessage(Close.class, close -> Behaviors.stopped())
        .onSignal(PostStop.class, stopped -> onPostStop())
        .build();
  }

  private Behavior<Command> onExecute(Execute execute) {
    InternalClient.operations(client)
        .execute(execute.operation(), execute.timeout(), execute.replyTo()::tell);
    return this;
  }

  private Behavior<Command> onPostStop() {
    client.closeAsync();
    return this;
  }
}
