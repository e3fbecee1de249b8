package synod.node;

import static java.util.Objects.requireNonNull;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.PostStop;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import synod.logging.Log;
import synod.membership.Membership;
import synod.node.admin.NodeAdmin;
import synod.node.loop.NodeLoops;
import synod.node.maintenance.DiskMonitorActor;
import synod.node.maintenance.HousekeepingActor;
import synod.node.membership.LeaderTransferActor;
import synod.node.membership.MembershipActor;
import synod.node.message.Bundle;
import synod.node.message.ChaosMessage;
import synod.node.message.MembershipMessage;
import synod.node.peer.Peers;
import synod.node.peer.RelayActor;
import synod.node.peer.akka.AkkaTransport;
import synod.node.request.RequestService;
import synod.node.role.ChaosActor;
import synod.node.role.life.RoleEnvironment;
import synod.node.runtime.LocalRoles;
import synod.node.runtime.NodeContext;
import synod.node.runtime.NodeDispatchers;
import synod.node.runtime.RoleRef;
import synod.node.runtime.Supervision;
import synod.paxos.InvariantViolation;
import synod.paxos.Role;

/**
 * The root of a node's actors. It spawns all other actors. A role that has stopped permanently is
 * not restarted. If the learner stops permanently, the proposer is stopped too. A violated
 * invariant, or a failure of the membership actor, stops the whole node.
 */
public final class NodeGuardian extends AbstractBehavior<NodeGuardian.Command> {

  private static final Log LOG = Log.of(NodeGuardian.class);

  public interface Command {}

  /** Stable storage failed, or refused a record that violates an invariant. */
  public record StorageFailed(RuntimeException cause) implements Command {}

  /** Spawns the actors that need the real network. */
  record StartServices(NodeLoops loops, CompletableFuture<NodeApi> api) implements Command {}

  /** The objects that the guardian creates for use by non-actor code. */
  public record Started(
      RequestService requests,
      ActorRef<MembershipMessage> membership,
      ActorRef<ChaosMessage> chaos,
      CompletionStage<Done> rolesEnded) {}

  private final NodeWiring wiring;
  private final NodeContext node;
  private final LocalRoles roles;
  private final Peers peers;
  private final ActorRef<MembershipMessage> membership;
  private final RequestService requests;
  private final ActorRef<ChaosMessage> chaos;
  private final Map<ActorRef<?>, Role> roleOf = new HashMap<>();

  /**
   * Completes when all roles and their blocking work have ended and storage is no longer in use.
   */
  private final CompletableFuture<Done> rolesEnded = new CompletableFuture<>();

  private NodeGuardian(
      ActorContext<Command> context,
      NodeWiring wiring,
      NodeContext node,
      LocalRoles roles,
      Membership core,
      Peers peers) {
    super(context);
    this.wiring = wiring;
    this.node = node;
    this.roles = roles;
    this.peers = peers;
    RoleEnvironment env = new RoleEnvironment(node, roles, peers);
    membership =
        context.spawn(
            wiring.membershipActor(env, core), MembershipActor.NAME, NodeDispatchers.LOOP);
    context.watch(membership);
    requests =
        wiring.requests(
            node.nanoClock(),
            new ClusterQueries(wiring.monitor(), membership, context.getSystem().scheduler()));
    spawnRolesAndHelpers(env);
    chaos = spawnResuming(ChaosActor.create(node, roles, wiring::summary), "chaos");
  }

  /**
   * @param started completes when the actors have been spawned, or fails with the reason why they
   *     could not be
   */
  public static Behavior<Command> create(
      NodeWiring wiring,
      NodeContext node,
      LocalRoles roles,
      Membership core,
      Peers peers,
      CompletableFuture<Started> started) {
    return Behaviors.setup(
        context -> {
          NodeGuardian guardian;
          try {
            guardian = new NodeGuardian(context, wiring, node, roles, core, peers);
          } catch (RuntimeException | Error e) {
            started.completeExceptionally(e);
            throw e;
          }
          started.complete(
              new Started(
                  guardian.requests, guardian.membership, guardian.chaos, guardian.rolesEnded));
          return guardian;
        });
  }

  private void spawnRolesAndHelpers(RoleEnvironment env) {
    spawn(Role.LEARNER, wiring.learnerActor(env), roles.learner());
    spawn(Role.ACCEPTOR, wiring.acceptorActor(env), roles.acceptor());
    spawn(Role.PROPOSER, wiring.proposerActor(env), roles.proposer());
    spawn(Role.GATEWAY, wiring.gatewayActor(env), roles.gateway());
    getContext()
        .spawn(
            Supervision.restarting(wiring.housekeepingActor(env, requests)),
            HousekeepingActor.NAME);
    spawnResuming(wiring.diskMonitorActor(env), DiskMonitorActor.NAME);
  }

  private Behavior<Command> onStartServices(StartServices start) {
    try {
      start.api().complete(startServices(start));
    } catch (RuntimeException | Error e) {
      start.api().completeExceptionally(e);
    }
    return this;
  }

  private NodeApi startServices(StartServices start) {
    AkkaTransport remoting = peers.akka();
    if (remoting != null) {
      ActorRef<Bundle> inbox =
          getContext()
              .spawn(
                  Supervision.resuming(remoting.inbox(roles)),
                  AkkaTransport.INBOX_NAME,
                  NodeDispatchers.LOOP);
      spawnResuming(wiring.akkaClusterActor(remoting, inbox), "akka-cluster");
    }
    ActorSystem<?> system = getContext().getSystem();
    NodeAdmin admin =
        new ActorAdmin(
            system,
            membership,
            spawnResuming(
                LeaderTransferActor.create(node, peers, wiring.monitor()),
                LeaderTransferActor.NAME),
            requireNonNull(roles.learner().actor()),
            chaos,
            spawnResuming(
                RelayActor.create(
                    node.config(), node::members, relay -> peers.connect(RelayActor.NAME, relay)),
                RelayActor.NAME));
    return new NodeApi(
        node.config(),
        requests,
        node.views(),
        wiring.monitor(),
        admin,
        new NodeThreads(system, start.loops()));
  }

  private <M> ActorRef<M> spawnResuming(Behavior<M> behavior, String name) {
    return getContext().spawn(Supervision.resuming(behavior), name);
  }

  private <M> void spawn(Role role, Behavior<M> behavior, RoleRef<M> address) {
    if (node.config().has(role)) {
      ActorRef<M> actor = getContext().spawn(behavior, role.label(), NodeDispatchers.LOOP);
      getContext().watch(actor);
      roleOf.put(actor, role);
      address.bind(actor);
    }
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(StartServices.class, this::onStartServices)
        .onMessage(StorageFailed.class, this::onStorageFailed)
        .onSignal(Terminated.class, this::onTerminated)
        .onSignal(PostStop.class, stopped -> onPostStop())
        .build();
  }

  private Behavior<Command> onStorageFailed(StorageFailed failure) {
    if (failure.cause() instanceof InvariantViolation violation) {
      onViolation(violation);
    } else {
      roles.storageLost(failure.cause());
    }
    return this;
  }

  private Behavior<Command> onTerminated(Terminated ended) {
    if (ended instanceof ChildFailed child
        && child.getCause() instanceof InvariantViolation violation) {
      onViolation(violation);
      return this;
    } else if (ended.getRef().equals(membership)) {
      // The core may wait for an effect that was lost, and only a new start rebuilds it from disk.
      stopNode("its membership actor has failed");
      return this;
    }
    Role role = requireNonNull(roleOf.get(ended.getRef()));
    roles.restartState(role).ended("it ended with an error that this node's log may show");
    if (role == Role.LEARNER) {
      node.storage().walAppender().abandon();
    }
    if (role == Role.LEARNER && roles.proposer().actor() != null) {
      // A leader needs the local learner to supply chosen values to the other nodes.
      getContext().stop(roles.proposer().actor());
      String why = wiring.summary().role(Role.LEARNER).detail();
      roles
          .restartState(Role.PROPOSER)
          .ended("it cannot lead without this node's learner, which failed: " + why);
    }
    return this;
  }

  private void onViolation(InvariantViolation violation) {
    String reason = "an invariant was violated: " + violation.getMessage();
    // The shutdown gives clients time to leave, in which the node must neither vote nor lead.
    roleOf.forEach(
        (actor, role) -> {
          if (role == Role.ACCEPTOR || role == Role.PROPOSER) {
            getContext().stop(actor);
            roles.restartState(role).ended(reason);
          }
        });
    stopNode(reason);
  }

  private void stopNode(String reason) {
    LOG.error("{} stops, because {}", node.name(), reason);
    wiring.stopReasons().fail(reason);
    getContext().getSystem().terminate();
  }

  /** Called after all child actors have ended. Their blocking work may still be running. */
  private Behavior<Command> onPostStop() {
    AkkaTransport remoting = peers.akka();
    if (remoting != null) {
      remoting.abortConnections(getContext().getSystem());
    }
    CompletableFuture.allOf(
            roleOf.values().stream()
                .map(role -> roles.restartState(role).lastBlocking().toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .whenComplete((ended, failure) -> rolesEnded.complete(Done.done()));
    return this;
  }
}
