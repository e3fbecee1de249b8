package synod.node;

import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import synod.model.internal.FormatVersion;
import synod.model.request.Reply;
import synod.model.request.Request;
import synod.node.config.Members;
import synod.node.config.NodeConfig;
import synod.node.health.NodeEvent;
import synod.node.message.CborSerializable;
import synod.node.message.ChaosMessage;
import synod.node.message.ProposerMessage;
import synod.node.message.RoleMessage;
import synod.node.peer.Peers;
import synod.node.runtime.LocalRoles;
import synod.node.runtime.NodeContext;
import synod.node.runtime.Participation;
import synod.node.state.NodeFacts;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.storage.NodeStorage;
import synod.storage.file.StorageFailure;

/**
 * A complete node, started as in production but outside any Akka cluster. A simulation supplies its
 * disk, clocks, randomness and actor system.
 */
public final class VirtualNode {
  private static final Duration ANY = Duration.ofSeconds(1);

  private final NodeContext node;
  private final LocalRoles roles;
  private final ActorSystem<NodeGuardian.Command> system;
  private final CompletableFuture<NodeGuardian.Started> started = new CompletableFuture<>();
  private final CompletableFuture<ActorRef<ChaosMessage>> chaos =
      started.thenApply(NodeGuardian.Started::chaos);

  /**
   * Starts the node's actors; they do nothing before the actor system's dispatchers run.
   *
   * @param listener receives every event of the node, on the thread of the actor that publishes it
   */
  public VirtualNode(
      NodeConfig config,
      NodeStorage storage,
      LongSupplier nanoTime,
      LongSupplier wallMillis,
      RandomGenerator random,
      Consumer<NodeEvent> listener,
      Config akka) {
    node = new NodeContext(config, storage, nanoTime, wallMillis, random, FormatVersion.LATEST);
    roles = new LocalRoles(node);
    node.events().listen(listener);
    Participation participation = new Participation(node, roles);
    Peers peers = new Peers(node, roles, participation, new SimulatedTransport(participation));
    system =
        ActorSystem.create(
            NodeGuardian.create(node, roles, participation, peers, started),
            config.clusterName(),
            akka);
  }

  /** Sends to remote actor paths, which the simulation's actor provider resolves. */
  private final class SimulatedTransport implements PeerTransport {
    private final Participation participation;

    SimulatedTransport(Participation participation) {
      this.participation = participation;
    }

    @Override
    public void send(String to, Role role, Message message) {
      deliver(to, role.label(), new RoleMessage.FromPeer(node.name(), message));
    }

    @Override
    public void send(String to, String actor, CborSerializable message) {
      deliver(to, actor, message);
    }

    @Override
    public void connectTo(Members members) {}

    @Override
    public void register(String actor, ActorRef<CborSerializable> ref) {}

    private void deliver(String to, String actor, Object message) {
      participation
          .members()
          .known(to)
          .map(peer -> peer.akkaAddress(system.name()) + "/user/" + actor)
          .ifPresent(path -> ActorRefResolver.get(system).resolveActorRef(path).tell(message));
    }
  }

  public NodeFacts.View view() {
    return node.status().view();
  }

  /** Delivers a message to a child of the guardian actor, as if it came from the network. */
  public void deliver(String actor, Object message) {
    ExtendedActorSystem classic = (ExtendedActorSystem) Adapter.toClassic(system);
    classic
        .provider()
        .resolveActorRef("akka://" + system.name() + "/user/" + actor)
        .tell(message, akka.actor.ActorRef.noSender());
  }

  /**
   * Sends a request to the gateway, as the node's HTTP server does.
   *
   * @param replyTo the path of the actor that receives the {@link Reply}
   */
  public void ask(String replyTo, Request request) {
    ActorRef<Reply> client = ActorRefResolver.get(system).resolveActorRef(replyTo);
    Duration timeout = Duration.ofMillis(request.timeoutMillis());
    // A node whose guardian has not run yet has no open port, so the request is lost.
    if (started.isDone()) {
      started
          .join()
          .requests()
          .submitAsNode(request.operation(), request.session(), timeout)
          .thenAccept(outcome -> client.tell(new Reply(request.id(), outcome)));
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
  public void handOver() {
    roles.proposer().send(new ProposerMessage.HandOver(system.ignoreRef()));
  }

  /** Reports a failed write. */
  public void storageFailed() {
    system.tell(
        new NodeGuardian.StorageFailed(new StorageFailure("the disk refused a write", null)));
  }

  /**
   * Extracts the protocol message from a message between nodes; empty if there is no protocol
   * message.
   */
  public static Optional<Message> fromElsewhere(Object sent) {
    return sent instanceof RoleMessage.FromPeer fromPeer
        ? Optional.of(fromPeer.message())
        : Optional.empty();
  }
}
