package synod.node.peer;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.receptionist.Receptionist;
import akka.actor.typed.receptionist.ServiceKey;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import synod.node.message.RoleMessage;
import synod.node.runtime.LocalRoles;
import synod.node.runtime.NodeContext;
import synod.paxos.Role;

/**
 * Finds the role actors of the other nodes. Each node registers this actor with the Receptionist,
 * and keeps asking the other directories for their roles. The questions use the same connection as
 * Paxos messages, so an answer proves that the route works. Akka's failure detector does not,
 * because it uses another connection.
 */
final class RoleDirectory extends AbstractBehavior<RoleDirectory.Command> {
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
  record Roles(long ticket, long askedAt, Map<Role, ActorRef<RoleMessage>> roles)
      implements Remote {}

  private record Listed(Set<ActorRef<Command>> directories) implements Command {}

  private enum Timer implements Command {
    ASK
  }

  private final NodeContext node;
  private final LocalRoles roles;
  private final AkkaRoutes routes;
  private Set<ActorRef<Command>> directories = Set.of();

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

  /** A route lasts for two intervals, so that a broken one is abandoned before an election. */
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
    for (AkkaPeer peer : AkkaPeer.all(node)) {
      Address address = peer.address();
      for (ActorRef<Command> directory : directories) {
        if (directory.path().address().equals(address)) {
          directory.tell(new GetRoles(peer.ticket(), node.now(), getContext().getSelf()));
        }
      }
    }
    return this;
  }

  private Behavior<Command> onGetRoles(GetRoles question) {
    if (routes.isValid(question.ticket())) {
      Map<Role, ActorRef<RoleMessage>> actors = new EnumMap<>(Role.class);
      for (Role role : Role.values()) {
        ActorRef<? super RoleMessage> actor = roles.get(role).actor();
        if (actor != null) {
          actors.put(role, actor.narrow());
        }
      }
      question.replyTo().tell(new Roles(question.ticket(), question.askedAt(), actors));
    }
    return this;
  }

  private Behavior<Command> onRoles(Roles answer) {
    long validUntil = answer.askedAt() + 2 * interval(node).toNanos();
    routes
        .channels()
        .traffic()
        .forEach(
            (peer, channel) -> {
              if (answer.ticket() != 0 && answer.ticket() == channel.ticket()) {
                routes.confirm(
                    peer, new AkkaRoutes.Route(answer.roles(), answer.ticket(), validUntil));
              }
            });
    return this;
  }
}
