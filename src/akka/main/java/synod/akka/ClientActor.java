package synod.akka;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import java.time.Duration;
import synod.client.SynodClient;
import synod.client.config.ClientSettings;
import synod.model.request.Operation;
import synod.model.request.Outcome;

/**
 * The client as an actor, in any actor system: it takes operations as messages and answers each
 * with its {@link Outcome}, by the operation's deadline. Needs neither remoting nor a cluster.
 *
 * <p>Operations in flight at the same time are concurrent: the store may apply them in any order.
 */
public final class ClientActor extends AbstractBehavior<ClientActor.Command> {
  /** Messages to this actor. */
  public sealed interface Command {}

  /**
   * One operation.
   *
   * @param timeout its timeout; null for the client's setting
   */
  public record Execute(Operation operation, Duration timeout, ActorRef<Outcome> replyTo)
      implements Command {}

  /** Answers what is unfinished, closes the session and stops the actor. */
  public record Close() implements Command {}

  private final SynodClient client;

  private ClientActor(ActorContext<Command> context, SynodClient client) {
    super(context);
    this.client = client;
  }

  /** A client of its own for the actor, which ends with it. */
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
    client.execute(execute.operation(), execute.timeout(), execute.replyTo()::tell);
    return this;
  }

  private Behavior<Command> onPostStop() {
    client.closeAsync();
    return this;
  }
}
