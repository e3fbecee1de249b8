package synod.akka;

import akka.actor.Cancellable;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.pattern.StatusReply;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.akka.KeyOrder.Ticket;
import synod.akka.KeyOrder.Turn;
import synod.client.GetResult;
import synod.client.SynodClient;
import synod.client.WriteResult;
import synod.client.config.ClientSettings;
import synod.client.exception.RefusedException;
import synod.model.Reason;
import synod.platform.concurrent.Causes;
import synod.platform.text.Durations;

/**
 * The client as an actor. It runs in any actor system and needs neither remoting nor a cluster. Its
 * messages are not serializable, so send them from the same JVM.
 *
 * <p><b>Order.</b> An operation starts when all earlier operations on its key have ended, so it
 * sees their effects. Operations on different keys overlap. An {@link Execute} may touch any key,
 * so it waits for all earlier operations, and all later ones wait for it. A write that has ended
 * with an {@link synod.client.exception.UnknownOutcomeException} may still be applied later.
 *
 * <p><b>Replies.</b> The actor replies to each operation with the result or the exception that
 * {@link SynodClient} describes. An operation's timeout begins when it starts. If too many
 * operations are waiting, or it has waited too long, it is refused as {@link Reason#OVERLOADED},
 * and never starts. Strings are encoded as UTF-8.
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
   * @param operation starts the operation. It may run on any thread, so it must neither block nor
   *     use the sender's mutable state. Later messages wait until its result has completed
   */
  public record Execute<T>(
      Function<SynodClient, CompletionStage<T>> operation, ActorRef<StatusReply<T>> replyTo)
      implements Command {}

  /** Aborts unfinished operations, closes the session and stops the actor. */
  public record Close() implements Command {}

  /** Akka's scheduler rejects very long delays. */
  private static final Duration LONGEST_WAIT = Duration.ofDays(7);

  /** An operation. Its future {@code waited} completes when it starts or is refused. */
  private static final class Request {
    private final Command command;
    private final Consumer<Throwable> fail;
    private final CompletableFuture<Boolean> waited = new CompletableFuture<>();

    <T> Request(Command command, ActorRef<StatusReply<T>> replyTo) {
      this.command = command;
      this.fail = failure -> replyTo.tell(StatusReply.error(failure));
    }

    void refuse(Reason reason, String detail) {
      waited.complete(true);
      fail.accept(new RefusedException(reason, detail));
    }
  }

  // The client's callbacks use these fields too. They cannot report to the actor instead, because
  // an internal message would have to be a case of the sealed protocol that applications switch on.
  private final KeyOrder<Request> order = new KeyOrder<>();
  private final SynodClient client;
  private final int waitingMax;
  private final Duration waitTimeout;

  private ClientActor(
      ActorContext<Command> context, SynodClient client, int waitingMax, Duration waitTimeout) {
    super(context);
    this.client = client;
    this.waitingMax = waitingMax;
    this.waitTimeout = waitTimeout;
  }

  /**
   * Creates an actor with its own client, which is closed when the actor stops. At most {@link
   * ClientSettings#outstandingMax} operations wait for earlier ones, each for at most {@link
   * ClientSettings#requestTimeout}.
   */
  public static Behavior<Command> create(ClientSettings settings) {
    return create(
        () -> SynodClient.connect(settings), settings.outstandingMax(), settings.requestTimeout());
  }

  /**
   * Creates an actor for any client, such as that of an embedded replica.
   *
   * @param client returns a new client at each start of the actor, which closes it when it stops
   * @param waitingMax how many operations may wait for earlier ones
   * @param waitTimeout how long each of them may wait. More than a week counts as a week
   * @throws IllegalArgumentException if a limit is not positive
   */
  public static Behavior<Command> create(
      Supplier<SynodClient> client, int waitingMax, Duration waitTimeout) {
    if (waitingMax < 1 || !waitTimeout.isPositive()) {
      throw new IllegalArgumentException(
          "waitingMax and waitTimeout must be positive, not " + waitingMax + " and " + waitTimeout);
    }
    Duration wait = waitTimeout.compareTo(LONGEST_WAIT) < 0 ? waitTimeout : LONGEST_WAIT;
    return Behaviors.setup(context -> new ClientActor(context, client.get(), waitingMax, wait));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Get.class, get -> enqueue(get, get.key(), get.replyTo()))
        .onMessage(Put.class, put -> enqueue(put, put.key(), put.replyTo()))
        .onMessage(Delete.class, delete -> enqueue(delete, delete.key(), delete.replyTo()))
        .onMessage(Execute.class, any -> enqueue(any, null, ((Execute<?>) any).replyTo()))
        .onMessage(Close.class, _ -> Behaviors.stopped())
        .onSignal(PreRestart.class, _ -> onEnd())
        .onSignal(PostStop.class, _ -> onEnd())
        .build();
  }

  private <T> Behavior<Command> enqueue(
      Command command, @Nullable String key, ActorRef<StatusReply<T>> replyTo) {
    Request request = new Request(command, replyTo);
    Ticket<Request> ticket = new Ticket<>(request, key, command instanceof Get);
    run(order.add(ticket));
    if (order.waiting() > waitingMax) {
      refuse(
          ticket,
          "the client actor has reached its limit of " + waitingMax + " waiting operations");
    }
    if (!request.waited.isDone()) {
      Runnable expire =
          () ->
              refuse(
                  ticket,
                  "earlier operations have not ended within " + Durations.readable(waitTimeout));
      Cancellable timer =
          getContext()
              .getSystem()
              .scheduler()
              .scheduleOnce(waitTimeout, expire, getContext().getExecutionContext());
      request.waited.thenRun(timer::cancel);
    }
    return this;
  }

  private void refuse(Ticket<Request> ticket, String detail) {
    if (order.withdraw(ticket)) {
      ticket.operation.refuse(Reason.OVERLOADED, detail);
      run(order.admit());
    }
  }

  /** Loops instead of recursing, because thousands of turns in a row may end at once. */
  private void run(List<Turn<Request>> turns) {
    Queue<Turn<Request>> ready = new ArrayDeque<>(turns);
    while (!ready.isEmpty()) {
      Turn<Request> turn = ready.remove();
      CompletableFuture<?> replied = start(turn.operations());
      if (replied.isDone()) {
        ready.addAll(order.end(turn));
      } else {
        replied.whenComplete((_, _) -> run(order.end(turn)));
      }
    }
  }

  private CompletableFuture<?> start(List<Request> requests) {
    requests.forEach(request -> request.waited.complete(true));
    return switch (requests.getFirst().command) {
      case Get get ->
          outcome(() -> client.get(get.key()))
              .thenAccept(
                  reply -> requests.forEach(each -> ((Get) each.command).replyTo().tell(reply)));
      case Put put ->
          outcome(() -> client.put(put.key(), put.value())).thenAccept(put.replyTo()::tell);
      case Delete delete ->
          outcome(() -> client.delete(delete.key())).thenAccept(delete.replyTo()::tell);
      case Execute<?> execute -> start(execute);
      case Close _ -> throw new IllegalStateException("Close does not wait for a turn");
    };
  }

  private <T> CompletableFuture<?> start(Execute<T> execute) {
    return outcome(() -> execute.operation().apply(client)).thenAccept(execute.replyTo()::tell);
  }

  /** Returns an error if {@code operation} throws, so that it cannot stop the actor. */
  private static <T> CompletableFuture<StatusReply<T>> outcome(
      Supplier<CompletionStage<T>> operation) {
    return CompletableFuture.completedFuture(operation)
        .thenCompose(Supplier::get)
        .thenApply(StatusReply::success)
        .exceptionally(failure -> StatusReply.error(Causes.unwrap(failure)));
  }

  private Behavior<Command> onEnd() {
    order.withdrawAll().forEach(each -> each.refuse(Reason.CLOSED, "the client actor has stopped"));
    client.closeAsync();
    return this;
  }
}
