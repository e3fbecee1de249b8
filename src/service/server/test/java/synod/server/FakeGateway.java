package synod.server;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.internal.FeatureLevel;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.SessionId;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.node.TestFacts;
import synod.node.message.GatewayMessage;
import synod.node.request.RequestQueue;
import synod.store.KvStateMachine;
import synod.store.backend.OrderedStore;
import synod.store.log.AppliedCommand;
import synod.store.log.BatchCodec;
import synod.store.log.EntryCodec;
import synod.store.log.SessionCommand;

/**
 * A gateway with a single in-memory replica, where every write is chosen immediately. Tests can
 * override its responses or make it ignore requests. The state machine is confined to the actor.
 */
public final class FakeGateway {
  /** Overrides the state machine's answers; null to use the state machine. */
  public volatile Function<Request, Outcome> answer;

  /** Whether the gateway leaves requests unanswered, as if it had no leader. */
  public volatile boolean silent;

  /** Total number of requests received. */
  public volatile int requests;

  private final Queue<RequestQueue.Call> ignored = new ConcurrentLinkedQueue<>();
  private final KvStateMachine machine;
  private final RequestQueue queue;
  private final SessionId own;
  private long sequence;
  private long tag;

  FakeGateway(TestFacts facts, OrderedStore store) {
    queue = facts.queue;
    machine = new KvStateMachine(store, FeatureLevel.LATEST, facts.views);
    Command open = new Command.OpenSession(60_000);
    own = ((Result.SessionOpened) apply(new SessionCommand(++tag, null, 0, 0, open))).session();
  }

  /** Starts the gateway's actor. */
  void start(ActorSystem<?> system) {
    Behavior<GatewayMessage> behavior =
        Behaviors.receiveMessage(
            queued -> {
              queue.take().forEach(this::take);
              return Behaviors.same();
            });
    ActorRef<GatewayMessage> actor = system.systemActorOf(behavior, "gateway", Props.empty());
    queue.open(() -> actor.tell(new GatewayMessage.RequestsQueued()));
  }

  @SuppressWarnings("NonAtomicOperationOnVolatileField") // the actor is the only writer
  private void take(RequestQueue.Call call) {
    if (silent) {
      ignored.add(call);
    }
    requests++;
    if (!silent) {
      Function<Request, Outcome> instead = answer;
      call.caller().accept(instead == null ? serve(call.request()) : instead.apply(call.request()));
    }
  }

  /** Ends the requests that were left unanswered, so that a test need not await their timeouts. */
  public void refuseIgnored() {
    Outcome refusal = new Outcome.Refused(Reason.UNAVAILABLE, "the test has ended");
    ignored.forEach(call -> call.caller().accept(refusal));
  }

  /** Executes a request on the state machine. */
  public Outcome serve(Request request) {
    if (request.operation() instanceof Operation.LinearizableRead read) {
      return new Outcome.Answered(machine.read(read.query()), machine.applied());
    }
    if (request.operation() instanceof Operation.StaleRead read) {
      Query.Answer answer = machine.read(read.query());
      return answer.revision() < read.minRevision()
          ? new Outcome.Refused(Reason.UNAVAILABLE, "the replica lags behind")
          : new Outcome.Answered(answer, machine.applied());
    }
    Command command = ((Operation.Write) request.operation()).command();
    Request.Stamp stamp = request.session();
    if (stamp == null
        && !(command instanceof Command.OpenSession || command instanceof Command.ChangeMembers)) {
      stamp = new Request.Stamp(own, ++sequence, sequence - 1);
    }
    Result result =
        apply(
            stamp == null
                ? new SessionCommand(++tag, null, 0, 0, command)
                : new SessionCommand(
                    ++tag, stamp.session(), stamp.sequence(), stamp.acknowledged(), command));
    return new Outcome.Written(result, machine.applied());
  }

  private Result apply(SessionCommand command) {
    byte[] batch = BatchCodec.encode(1, "n1", List.of(command));
    List<AppliedCommand> applied =
        machine.apply(machine.applied() + 1, List.of(EntryCodec.encode(1_000, List.of(batch))));
    return applied.get(0).result();
  }
}
