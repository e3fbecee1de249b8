package synod.node.peer;

import static java.util.Objects.requireNonNull;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.membership.Member;
import synod.membership.Members;
import synod.node.admin.LiveView;
import synod.node.config.NodeConfig;
import synod.node.message.RelayMessage;

/**
 * Sends this node's status reports, in short batches, to the nodes through which clients watch the
 * cluster. Also forwards requests between nodes. It uses the peer channel, which drops reports
 * while it is congested. The actor is idle while no client is watching, and does not resend lost
 * messages.
 */
public final class RelayActor extends AbstractBehavior<RelayMessage> {
  public static final String NAME = "relay";

  /** The interval between reports, and thus the delay before watchers see an event. */
  private static final Duration REPORT_INTERVAL = Duration.ofMillis(200);

  /**
   * How often a watching node renews its subscription. A subscription expires after three
   * intervals.
   */
  private static final Duration RENEWAL = Duration.ofSeconds(1);

  /** Idle time after which a node sends an empty report as a keep-alive. */
  private static final Duration KEEP_ALIVE = Duration.ofMillis(600);

  private static final byte[] NOTHING = {};

  /** Maximum number of unanswered requests. */
  private static final int MAX_ASKED = 100;

  private final NodeConfig config;
  private final Supplier<Members> members;

  private final TimerScheduler<RelayMessage> timers;
  private final PeerActors peers;

  /** The nodes that watch this node, with the expiry times of their subscriptions. */
  private final Map<String, Long> watchers = new HashMap<>();

  private final Map<Long, CompletableFuture<byte[]>> asked =
      new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, CompletableFuture<byte[]>> eldest) {
          return size() > MAX_ASKED;
        }
      };

  /** The live view; null until {@link RelayMessage.Open} is received. */
  private @Nullable LiveView view;

  private boolean hasLocalWatchers;
  private long nextId;
  private long renewAt;
  private long keepAliveAt;

  private RelayActor(
      ActorContext<RelayMessage> context,
      TimerScheduler<RelayMessage> timers,
      NodeConfig config,
      Supplier<Members> members,
      PeerActors peers) {
    super(context);
    this.timers = timers;
    this.config = config;
    this.members = members;

    this.peers = peers;
  }

  /**
   * @param members supplies the current members
   * @param connect connects the given actor to the relays of the other nodes
   */
  public static Behavior<RelayMessage> create(
      NodeConfig config, Supplier<Members> members, Function<ActorRef<?>, PeerActors> connect) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new RelayActor(
                        context, timers, config, members, connect.apply(context.getSelf()))));
  }

  @Override
  public Receive<RelayMessage> createReceive() {
    return newReceiveBuilder()
        .onMessage(RelayMessage.Open.class, this::onOpen)
        .onMessage(RelayMessage.LocalWatchers.class, this::onLocalWatchers)
        .onMessage(RelayMessage.Tick.class, tick -> onTick())
        .onMessage(RelayMessage.Ask.class, this::onAsk)
        .onMessage(RelayMessage.Answered.class, this::onAnswered)
        .onMessage(RelayMessage.FromNode.class, this::onFromNode)
        .build();
  }

  private Behavior<RelayMessage> onOpen(RelayMessage.Open open) {
    view = open.view();
    return this;
  }

  /** The live view, which is opened before anyone watches. */
  private LiveView view() {
    return requireNonNull(view);
  }

  private Behavior<RelayMessage> onLocalWatchers(RelayMessage.LocalWatchers change) {
    if (hasLocalWatchers != change.watching()) {
      hasLocalWatchers = change.watching();
      renewAt = System.nanoTime();
      if (hasLocalWatchers) {
        startReporting();
        view().received(config.self().name(), view().past());
      }
      return onTick();
    }
    return this;
  }

  private Behavior<RelayMessage> onTick() {
    long now = System.nanoTime();
    watchers.values().removeIf(until -> until - now < 0);
    if (!hasLocalWatchers && watchers.isEmpty()) {
      timers.cancelAll();
      view().watched(false, false);
      return this;
    }
    byte[] report = view().report();
    if (report.length > 0 || keepAliveAt - now <= 0) {
      keepAliveAt = now + KEEP_ALIVE.toNanos();
      watchers.keySet().forEach(node -> send(node, RelayMessage.Kind.REPORT, 0, report));
      if (hasLocalWatchers) {
        view().received(config.self().name(), report);
      }
    }
    if (hasLocalWatchers) {
      if (renewAt - now <= 0) {
        renewAt = now + RENEWAL.toNanos();
        long moment = System.currentTimeMillis();
        view().askedForProgress(moment);
        for (Member node : members.get().nodes()) {
          send(node.name(), RelayMessage.Kind.WATCH, moment, NOTHING);
        }
      }
      view().tick();
    }
    return this;
  }

  private void startReporting() {
    view().watched(true, hasLocalWatchers);
    if (!timers.isTimerActive(RelayMessage.Tick.class)) {
      keepAliveAt = System.nanoTime();
      timers.startTimerWithFixedDelay(
          RelayMessage.Tick.class, new RelayMessage.Tick(), REPORT_INTERVAL);
    }
  }

  private Behavior<RelayMessage> onAsk(RelayMessage.Ask ask) {
    asked.put(++nextId, ask.answer());
    send(ask.to(), RelayMessage.Kind.REQUEST, nextId, ask.request());
    return this;
  }

  private Behavior<RelayMessage> onAnswered(RelayMessage.Answered done) {
    send(done.request().from(), RelayMessage.Kind.ANSWER, done.request().id(), done.answer());
    return this;
  }

  private Behavior<RelayMessage> onFromNode(RelayMessage.FromNode message) {
    if (view == null) {
      return this;
    }
    switch (message.kind()) {
      case WATCH -> {
        onWatch(message.from());
        view().askedForProgress(message.id());
      }
      case REPORT -> {
        if (hasLocalWatchers) {
          view().received(message.from(), message.bytes());
        }
      }
      case REQUEST ->
          view()
              .answer(message.bytes())
              .thenAccept(
                  answer ->
                      getContext().getSelf().tell(new RelayMessage.Answered(message, answer)));
      case ANSWER -> {
        CompletableFuture<byte[]> waiting = asked.remove(message.id());
        if (waiting != null) {
          waiting.complete(message.bytes());
        }
      }
    }
    return this;
  }

  private void onWatch(String node) {
    long until = System.nanoTime() + RENEWAL.multipliedBy(3).toNanos();
    if (watchers.put(node, until) == null) {
      startReporting();
      send(node, RelayMessage.Kind.REPORT, 0, view().past());
    }
  }

  private void send(String to, RelayMessage.Kind kind, long id, byte[] bytes) {
    String self = config.self().name();
    if (!to.equals(self)) {
      peers.send(to, new RelayMessage.FromNode(self, kind, id, bytes));
    }
  }
}
