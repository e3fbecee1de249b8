package synod.node.peer.akka;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.receptionist.Receptionist;
import akka.actor.typed.receptionist.ServiceKey;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.log.Log;
import synod.node.message.Bundle;
import synod.node.message.FromAkka;
import synod.node.runtime.LocalRoles;
import synod.node.runtime.NodeContext;
import synod.paxos.Role;

/**
 * Finds the role actors of the other nodes. Each node registers this actor with the Receptionist,
 * and keeps asking the other directories for their roles. The questions use the same connection as
 * Paxos messages, so an answer proves that the route works. Akka's failure detector does not,
 * because it uses another connection.
 *
 * <p>The Receptionist lists only members of this node's Akka cluster, which admits no restarted
 * node at its old address while another member is silent. Akka's remoting needs no membership, so a
 * directory that has not been found in time is asked at its well-known path.
 */
final class RoleDirectory extends AbstractBehavior<RoleDirectory.Command> {
  static final String NAME = "roles";

  /** How long a peer may be without a route before its directory is asked at its path. */
  static final Duration LISTING_TIMEOUT = Duration.ofSeconds(10);

  /** The intervals between questions on a route without messages, as between two followers. */
  private static final int IDLE_INTERVALS = 10;

  private static final Log LOG = Log.of(RoleDirectory.class);
  private static final String PATH = "/user/" + AkkaClusterActor.NAME + "/" + NAME;
  private static final String INBOX_PATH = "/user/" + AkkaRoutes.INBOX_NAME;
  private static final ServiceKey<Command> KEY = ServiceKey.create(Command.class, "synod-roles");

  sealed interface Command {}

  /** A message between the directories of two nodes, which Akka serializes with Jackson CBOR. */
  sealed interface Remote extends Command {}

  /**
   * @param ticket the ticket that the receiver has issued to the sender
   * @param askedAt a reading of the sender's clock
   */
  record GetRoles(long ticket, long askedAt, ActorRef<Command> replyTo) implements Remote {}

  /** The answer to {@link GetRoles}, whose ticket and time it repeats. */
  record Roles(long ticket, long askedAt, Map<Role, ActorRef<FromAkka>> roles) implements Remote {}

  private record Listed(Set<ActorRef<Command>> directories) implements Command {}

  private enum Timer implements Command {
    ASK
  }

  private final NodeContext node;
  private final LocalRoles roles;
  private final AkkaRoutes routes;
  private Set<ActorRef<Command>> directories = Set.of();
  private long ticks;

  /** Since when each peer has had no route, by its ticket, which a restart changes. */
  private final Map<Long, Long> missingSince = new HashMap<>();

  /** The directories that were looked up by their path, by the peer's ticket. */
  private final Map<Long, ActorRef<Command>> unlisted = new HashMap<>();

  static Behavior<Command> create(NodeContext node, LocalRoles roles, AkkaRoutes routes) {
    return Behaviors.withTimers(
        timers -> {
          timers.startTimerWithFixedDelay(Timer.ASK, interval(node));
          return Behaviors.setup(context -> new RoleDirectory(context, node, roles, routes));
        });
  }

  private RoleDirectory(
      ActorContext<Command> context, NodeContext node, LocalRoles roles, AkkaRoutes routes) {
    super(context);
    this.node = node;
    this.roles = roles;
    this.routes = routes;
    ActorRef<Receptionist.Listing> listings =
        context.messageAdapter(
            Receptionist.Listing.class, all -> new Listed(all.getAllServiceInstances(KEY)));
    context.getSystem().receptionist().tell(Receptionist.register(KEY, context.getSelf()));
    context.getSystem().receptionist().tell(Receptionist.subscribe(KEY, listings));
  }

  /**
   * A message is followed by a question within one interval, whose answer is due within another. A
   * broken route is therefore abandoned before an election.
   */
  private static Duration interval(NodeContext node) {
    return node.config().timing().electionTimeoutMin().dividedBy(3);
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Listed.class, this::onListed)
        .onMessageEquals(Timer.ASK, this::onAsk)
        .onMessage(GetRoles.class, this::onGetRoles)
        .onMessage(Roles.class, this::onRoles)
        .build();
  }

  private Behavior<Command> onListed(Listed listed) {
    directories = listed.directories();
    return this;
  }

  /** Anyone can register a directory, so a ticket goes only to the address of its issuer. */
  private Behavior<Command> onAsk() {
    List<AkkaPeer> peers = AkkaPeer.addressable(node, routes.channels());
    List<Long> tickets = peers.stream().map(AkkaPeer::ticket).toList();
    missingSince.keySet().retainAll(tickets);
    unlisted.keySet().retainAll(tickets);
    boolean asksAll = ++ticks % IDLE_INTERVALS == 0;
    for (AkkaPeer peer : peers) {
      List<ActorRef<Command>> asked = directoriesOf(peer);
      if (!routes.takeUse(peer.name()) && !asksAll && routes.routeTo(peer.name()) != null) {
        continue;
      }
      routes.expireBy(peer.name(), node.now() + interval(node).toNanos());
      for (ActorRef<Command> directory : asked) {
        directory.tell(new GetRoles(peer.ticket(), node.now(), getContext().getSelf()));
      }
    }
    return this;
  }

  private List<ActorRef<Command>> directoriesOf(AkkaPeer peer) {
    if (routes.routeTo(peer.name()) != null) {
      missingSince.remove(peer.ticket());
    } else if (node.now() - missingSince.computeIfAbsent(peer.ticket(), first -> node.now())
        >= LISTING_TIMEOUT.toNanos()) {
      unlisted.computeIfAbsent(peer.ticket(), first -> lookUp(peer));
    }
    ActorRef<Command> byPath = unlisted.get(peer.ticket());
    return byPath != null
        ? List.of(byPath)
        : directories.stream()
            .filter(listed -> listed.path().address().equals(peer.address()))
            .toList();
  }

  private ActorRef<Command> lookUp(AkkaPeer peer) {
    LOG.info(
        "{} asks {} directly, because the Receptionist does not list it yet",
        node.name(),
        peer.name());
    return ActorRefResolver.get(getContext().getSystem()).resolveActorRef(peer.address() + PATH);
  }

  private Behavior<Command> onGetRoles(GetRoles question) {
    if (routes.channels().holderOf(question.ticket()) != null) {
      Map<Role, ActorRef<FromAkka>> actors = new EnumMap<>(Role.class);
      for (Role role : Role.values()) {
        ActorRef<?> actor = roles.get(role).actor();
        if (actor != null) {
          // AkkaRoutes.checkingSenders turns a FromAkka into a message of the role's protocol.
          actors.put(role, actor.unsafeUpcast());
        }
      }
      question.replyTo().tell(new Roles(question.ticket(), question.askedAt(), actors));
    }
    return this;
  }

  private Behavior<Command> onRoles(Roles answer) {
    long interval = interval(node).toNanos();
    long age = node.now() - answer.askedAt();
    // A late answer must not cancel the deadline of the next question.
    long validUntil = answer.askedAt() + 2 * interval * (age < interval ? IDLE_INTERVALS : 1);
    routes
        .channels()
        .traffic()
        .forEach(
            (peer, channel) -> {
              if (answer.ticket() != 0 && answer.ticket() == channel.ticket()) {
                ActorRef<Bundle> inbox = channel.takesBundles() ? inboxBeside(answer) : null;
                routes.confirm(
                    peer, new AkkaRoutes.Route(answer.roles(), inbox, answer.ticket(), validUntil));
              }
            });
    return this;
  }

  /** Returns the inbox of the node that has answered, or null if that node runs no role. */
  private @Nullable ActorRef<Bundle> inboxBeside(Roles answer) {
    ActorRefResolver resolver = ActorRefResolver.get(getContext().getSystem());
    return answer.roles().values().stream()
        .findAny()
        .map(role -> resolver.<Bundle>resolveActorRef(role.path().address() + INBOX_PATH))
        .orElse(null);
  }
}
