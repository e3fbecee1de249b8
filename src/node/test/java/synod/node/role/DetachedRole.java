package synod.node.role;

import akka.actor.testkit.typed.javadsl.BehaviorTestKit;
import akka.actor.typed.javadsl.Behaviors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import synod.node.NoTransport;
import synod.node.TestMembers;
import synod.node.message.RoleProtocol;
import synod.node.peer.Peers;
import synod.node.runtime.LocalRoles;
import synod.node.runtime.NodeContext;
import synod.paxos.Role;

/**
 * Runs a role's behavior on the test's thread, without an actor system. Blocking work runs at once.
 * Timers never fire, and internal messages are not delivered.
 */
final class DetachedRole {
  private DetachedRole() {}

  static <A extends RoleActor> A create(
      NodeContext node, LocalRoles roles, Role role, Function<RoleIncarnation, A> factory) {
    TestMembers.vote(node);
    Peers peers = new Peers(node, roles, new NoTransport());
    RoleEnvironment env = new RoleEnvironment(node, roles, peers);
    AtomicReference<RoleIncarnation> incarnation = new AtomicReference<>();
    BehaviorTestKit.create(
        Behaviors.<RoleProtocol>setup(
            context ->
                Behaviors.withTimers(
                    timers -> {
                      incarnation.set(
                          new RoleIncarnation(
                              context, timers, Runnable::run, env, role, factory::apply));
                      return Behaviors.empty();
                    })));
    return factory.apply(incarnation.get());
  }

  static void deliver(RoleActor actor, RoleProtocol message) {
    try {
      actor.receive(actor.getContext(), message);
    } catch (Exception failure) {
      throw new AssertionError("the role failed", failure);
    }
  }
}
