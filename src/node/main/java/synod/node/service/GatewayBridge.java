package synod.node.service;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import synod.model.Reason;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Reply;
import synod.model.request.Request;
import synod.node.message.GatewayMessage;
import synod.node.status.NodeStatus;
import synod.paxos.Role;

/**
 * Passes requests from non-actor code to the gateway and returns their outcomes. One actor serves
 * all requests, because creating an actor would cost more than serving a request.
 *
 * <p>Requests that arrive together are sent in one message, and outcomes that arrive together are
 * delivered together. A stopped gateway loses its pending requests, so the bridge fails them
 * immediately. The bridge also fails any request shortly after its timeout.
 *
 * <p>Invariant: a request is in {@code pending} from its arrival until its outcome is delivered,
 * and its id is never reused, even by a restarted bridge.
 */
final class GatewayBridge extends AbstractBehavior<GatewayBridge.Message> {
  /** Extra time for the gateway to report a request's timeout itself. */
  private static final Duration GRACE = Duration.ofMillis(500);

  /** The interval between deadline checks while requests are pending. */
  private static final Duration TICK = Duration.ofMillis(250);

  /** The bridge's protocol. */
  sealed interface Message {}

  /** Requests that arrived together. */
  record SubmitAll(List<Submit> requests) implements Message {}

  /** A request; its outcome completes the future, on the caller's executor. */
  record Submit(
      Operation operation,
      Request.Stamp session,
      long timeoutMillis,
      CompletableFuture<Outcome> outcome) {}

  /** The gateway has stopped and lost its pending requests. */
  record GatewayStopped(String reason) implements Message {}

  record GatewayResumed() implements Message {}

  record Close() implements Message {}

  private record Tick() implements Message {}

  private record Answered(List<Reply> replies) implements Message {}

  private record Pending(
      Operation operation, CompletableFuture<Outcome> outcome, long deadlineNanos) {}

  private final ActorRef<GatewayMessage> gateway;
  private final NodeStatus status;
  private final TimerScheduler<Message> timers;
  private final ActorRef<GatewayMessage.Replies> replies;
  private final AtomicLong lastId;
  private final Executor answers;
  private final Map<Long, Pending> pending = new HashMap<>();
  private boolean stopped;
  private boolean isTicking;

  private GatewayBridge(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      ActorRef<GatewayMessage> gateway,
      NodeStatus status,
      AtomicLong lastId,
      Executor answers) {
    super(context);
    this.answers = answers;
    this.gateway = gateway;
    this.status = status;
    this.timers = timers;
    this.lastId = lastId;
    this.replies =
        context.messageAdapter(
            GatewayMessage.Replies.class, answered -> new Answered(answered.replies()));
  }

  /**
   * @param answers the executor on which outcomes are completed
   */
  static Behavior<Message> create(
      ActorRef<GatewayMessage> gateway, NodeStatus status, Executor answers) {
    AtomicLong lastId = new AtomicLong();
    Behavior<Message> bridge =
        Behaviors.setup(
            context ->
                Behaviors.withTimers(
                    timers ->
                        new GatewayBridge(context, timers, gateway, status, lastId, answers)));
    return Behaviors.supervise(bridge).onFailure(SupervisorStrategy.restart());
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessage(SubmitAll.class, this::onSubmitAll)
        .onMessage(Answered.class, this::onAnswered)
        .onMessage(Tick.class, tick -> onTick())
        .onMessage(GatewayStopped.class, this::onGatewayStopped)
        .onMessage(GatewayResumed.class, resumed -> onGatewayResumed())
        .onMessage(Close.class, close -> onClose())
        .onSignal(PreRestart.class, signal -> onEnd())
        .onSignal(PostStop.class, signal -> onEnd())
        .build();
  }

  private Behavior<Message> onSubmitAll(SubmitAll all) {
    if (stopped || !status.view().isUp(Role.GATEWAY)) {
      NodeStatus.View view = status.view();
      String why =
          view.cluster().isForming() && view.live()
              ? view.cluster().whyForming()
              : "the gateway of this node is down; nothing was sent";
      Outcome down = new Outcome.Refused(Reason.UNAVAILABLE, why);
      answers.execute(() -> all.requests.forEach(submit -> submit.outcome.complete(down)));
      return this;
    }
    long start = System.nanoTime() + GRACE.toNanos();
    List<Request> requests = new ArrayList<>(all.requests.size());
    for (Submit submit : all.requests) {
      long id = lastId.incrementAndGet();
      long deadline = start + TimeUnit.MILLISECONDS.toNanos(submit.timeoutMillis);
      pending.put(id, new Pending(submit.operation, submit.outcome, deadline));
      requests.add(new Request(id, submit.operation, submit.session, submit.timeoutMillis));
    }
    gateway.tell(new GatewayMessage.Requests(requests, replies));
    keepTicking();
    return this;
  }

  /**
   * Starts the timer unless it is already running, because every new timer wakes the scheduler's
   * thread.
   */
  private void keepTicking() {
    if (!isTicking && !pending.isEmpty()) {
      isTicking = true;
      timers.startSingleTimer(new Tick(), TICK);
    }
  }

  private Behavior<Message> onAnswered(Answered answered) {
    List<Runnable> outcomes = new ArrayList<>(answered.replies.size());
    for (Reply reply : answered.replies) {
      Pending request = pending.remove(reply.id());
      if (request != null) {
        outcomes.add(() -> request.outcome.complete(reply.outcome()));
      }
    }
    answers.execute(() -> outcomes.forEach(Runnable::run));
    return this;
  }

  private Behavior<Message> onTick() {
    long now = System.nanoTime();
    for (Iterator<Pending> each = pending.values().iterator(); each.hasNext(); ) {
      Pending request = each.next();
      if (request.deadlineNanos - now <= 0) {
        each.remove();
        abandon(request, "no answer came in time");
      }
    }
    isTicking = false;
    keepTicking();
    return this;
  }

  private Behavior<Message> onGatewayStopped(GatewayStopped event) {
    stopped = true;
    abandonAll(event.reason);
    return this;
  }

  private Behavior<Message> onGatewayResumed() {
    stopped = false;
    return this;
  }

  private Behavior<Message> onClose() {
    onEnd();
    return Behaviors.stopped();
  }

  private Behavior<Message> onEnd() {
    abandonAll("this node is stopping");
    return this;
  }

  /**
   * Fails all pending requests. An unknown outcome is correct even for requests that were never
   * sent.
   */
  private void abandonAll(String reason) {
    List<Pending> open = List.copyOf(pending.values());
    pending.clear();
    open.forEach(request -> abandon(request, reason));
  }

  private void abandon(Pending request, String reason) {
    Outcome outcome =
        request.operation instanceof Operation.Write
            ? new Outcome.Unknown(reason + "; the write may or may not be applied")
            : new Outcome.Refused(Reason.UNAVAILABLE, reason);
    answers.execute(() -> request.outcome.complete(outcome));
  }
}
