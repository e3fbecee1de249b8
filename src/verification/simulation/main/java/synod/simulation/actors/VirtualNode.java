package synod.simulation.actors;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import synod.membership.ChangeRequest;
import synod.membership.ChangeResult;
import synod.membership.Membership;
import synod.membership.MembershipEffect;
import synod.model.internal.FeatureLevel;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.node.NodeGuardian;
import synod.node.NodeWiring;
import synod.node.config.NodeConfig;
import synod.node.health.NodeEvent;
import synod.node.health.NodeMonitor;
import synod.node.membership.MembershipActor;
import synod.node.message.ChaosMessage;
import synod.node.message.MembershipMessage;
import synod.node.message.PaxosEnvelope;
import synod.node.message.ProposerMessage;
import synod.node.peer.PeerTransport;
import synod.node.peer.Peers;
import synod.node.runtime.LocalRoles;
import synod.node.runtime.NodeContext;
import synod.node.state.AppliedLogStatus;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.storage.NodeStorage;
import synod.storage.file.StorageFailure;

/**
 * A complete node, started as in production but outside any Akka cluster. A simulation supplies its
 * disk, network, clocks, randomness and actor system.
 */
public final class VirtualNode {
  private static final Duration ANY = Duration.ofSeconds(1);

  private final NodeWiring wiring;
  private final NodeContext node;
  private final LocalRoles roles;
  private final ActorSystem<NodeGuardian.Command> system;
  private final CompletableFuture<NodeGuardian.Started> started = new CompletableFuture<>();
  private final CompletableFuture<ActorRef<ChaosMessage>> chaos =
      started.thenApply(NodeGuardian.Started::chaos);
  private CompletableFuture<ActorRef<MembershipMessage>> membership =
      started.thenApply(NodeGuardian.Started::membership);
  private int changes;

  /**
   * Starts the node's actors; they do nothing before the actor system's dispatchers run.
   *
   * @param listener receives every event of the node, on the thread of the actor that publishes it
   * @param damage the damage that an earlier process has found in the state; empty if there is none
   */
  public VirtualNode(
      NodeConfig config,
      NodeStorage storage,
      LongSupplier nanoTime,
      LongSupplier wallMillis,
      RandomGenerator random,
      Consumer<NodeEvent> listener,
      PeerTransport transport,
      String damage,
      Config akka) {
    wiring = new NodeWiring(config);
    node = wiring.context(storage, nanoTime, wallMillis, random, FeatureLevel.LATEST);
    roles = wiring.localRoles(node);
    node.events().listen(listener);
    wiring.publishStorage(storage);
    if (!damage.isEmpty()) {
      wiring.onDamage(roles, damage);
    }
    Membership core = MembershipActor.core(node);
    wiring.publishMembers(core.view());
    system =
        ActorSystem.create(
            NodeGuardian.create(
                wiring, node, roles, core, new Peers(node, roles, transport), started),
            config.clusterName(),
            akka);
  }

  public NodeMonitor monitor() {
    return wiring.monitor();
  }

  /** See {@link synod.node.state.StopReasons#whenDiscarded}. */
  public CompletionStage<MembershipEffect.Discard> whenDiscarded() {
    return wiring.stopReasons().whenDiscarded();
  }

  /** See {@link synod.node.state.StopReasons#whenFailed}. */
  public CompletionStage<String> whenFailed() {
    return wiring.stopReasons().whenFailed();
  }

  public AppliedLogStatus logStatus() {
    return wiring.logStatus();
  }

  /** The random ID of this process. */
  public long incarnation() {
    return node.incarnation();
  }

  /** Passes a message from another node to a role. */
  public void deliver(String from, Role role, Message message) {
    roles.deliver(PaxosEnvelope.of(role, from, message));
  }

  /** Passes a message to the membership actor. Messages wait in order until the actor exists. */
  public void tell(MembershipMessage message) {
    membership =
        membership.thenApply(
            actor -> {
              actor.tell(message);
              return actor;
            });
  }

  /** Starts an operator's change, as the node's HTTP server does. */
  public void change(ChangeRequest request, Consumer<ChangeResult> asker) {
    Behavior<ChangeResult> once =
        Behaviors.receiveMessage(
            result -> {
              asker.accept(result);
              return Behaviors.stopped();
            });
    tell(
        new MembershipMessage.Change(
            request, system.systemActorOf(once, "operator-" + ++changes, Props.empty())));
  }

  /** Sends a request to the gateway, as the node's HTTP server does. */
  public void ask(Request request, Consumer<Outcome> asker) {
    Duration timeout = Duration.ofMillis(request.timeoutMillis());
    // A node whose guardian has not run yet has no open port, so the request is lost.
    if (started.isDone()) {
      started
          .join()
          .requests()
          .submitAsNode(request.operation(), request.session(), timeout)
          .thenAccept(asker);
    }
  }

  /** Makes the chaos scheduler stop a role once. */
  public void stop(Role role, Duration downtime) {
    chaos.thenAccept(
        scheduler -> scheduler.tell(new ChaosMessage.Kill(role, downtime, system.ignoreRef())));
  }

  /** Switches the chaos scheduler off. */
  public void calmDown() {
    chaos.thenAccept(
        scheduler ->
            scheduler.tell(
                new ChaosMessage.Configure(Set.of(), ANY, ANY, ANY, system.ignoreRef())));
  }

  /** Makes a leader hand over leadership. */
  public void transferLeadership() {
    roles.proposer().send(new ProposerMessage.TransferLeadership(system.ignoreRef()));
  }

  /** Reports a failed write. */
  public void storageFailed() {
    system.tell(
        new NodeGuardian.StorageFailed(new StorageFailure("the disk refused a write", null)));
  }
}
