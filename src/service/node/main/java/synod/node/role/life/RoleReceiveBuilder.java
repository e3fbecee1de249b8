package synod.node.role.life;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.ReceiveBuilder;
import akka.japi.function.Function;
import akka.japi.function.Function2;
import java.util.function.Predicate;
import synod.node.message.RoleMessage;
import synod.node.message.RoleProtocol;
import synod.paxos.Message;

/**
 * Akka's {@link ReceiveBuilder} for a running role, with one addition: {@link #onPaxos} matches a
 * Paxos message inside its envelope. The first matching case applies. The messages that end a role,
 * such as {@link RoleMessage.Stop}, go to its {@link RoleLife} instead.
 */
public final class RoleReceiveBuilder {
  private final String node;
  private final ReceiveBuilder<RoleProtocol> cases;

  public RoleReceiveBuilder(RoleLife life) {
    node = life.env().node().name();
    cases = life.withInterruptions(ReceiveBuilder.create());
  }

  /** Adds a case for a Paxos message. The handler also receives the name of the sending node. */
  public <M extends Message> RoleReceiveBuilder onPaxos(
      Class<M> type, Function2<String, M, Behavior<RoleProtocol>> handler) {
    cases
        .onMessage(
            RoleMessage.FromPeer.class,
            sent -> type.isInstance(sent.message()),
            sent -> orSame(handler.apply(sent.peer(), type.cast(sent.message()))))
        .onMessage(
            RoleMessage.FromHere.class,
            sent -> type.isInstance(sent.message()),
            sent -> orSame(handler.apply(node, type.cast(sent.message()))));
    return this;
  }

  public <M extends RoleProtocol> RoleReceiveBuilder onMessage(
      Class<M> type, Function<M, Behavior<RoleProtocol>> handler) {
    cases.onMessage(type, message -> orSame(handler.apply(message)));
    return this;
  }

  public <M extends RoleProtocol> RoleReceiveBuilder onMessage(
      Class<M> type, Predicate<M> test, Function<M, Behavior<RoleProtocol>> handler) {
    cases.onMessage(type, test::test, message -> orSame(handler.apply(message)));
    return this;
  }

  /** If a handler returned its own actor, Akka would rebuild all supervisors and interceptors. */
  private static Behavior<RoleProtocol> orSame(Behavior<RoleProtocol> next) {
    return next instanceof AbstractBehavior ? Behaviors.same() : next;
  }

  /** Completes the cases. Announcements to all roles, and leftovers of a restart, are ignored. */
  public Receive<RoleProtocol> build() {
    return cases
        .onMessage(RoleMessage.MembershipChanged.class, notNeeded -> Behaviors.same())
        .onMessage(RoleMessage.DowntimeOver.class, notStopped -> Behaviors.same())
        .onMessage(RoleProtocol.Internal.class, ofAnEarlierStage -> Behaviors.same())
        .build();
  }
}
