package synod.node.peer;

import akka.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import synod.node.message.PaxosEnvelope;
import synod.node.peer.akka.AkkaTransport;
import synod.node.peer.channel.PeerTraffic;
import synod.node.runtime.LocalRoles;
import synod.node.runtime.NodeContext;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.Role;

/**
 * Sends messages from this node's roles to the roles of all nodes. Thread-safe.
 *
 * <p>Heartbeats and other {@linkplain PeerTraffic#isRoutine routine} messages always take the peer
 * channel. Of the rest, only messages of up to 64 KiB go through Akka. Akka's queues are on the
 * heap, and they limit the number of messages but not their size. While any member has less than
 * about 1 GiB of heap, that limit therefore falls to between 2.5 and 8 KiB.
 */
public final class Peers {
  private final NodeContext node;
  private final LocalRoles roles;
  private final PeerTransport transport;
  private final @Nullable AkkaTransport akka;

  /** The injected network faults; null except in tests. */
  private volatile @Nullable NetworkFaults faults;

  /** Sends all messages through the transport. */
  public Peers(NodeContext node, LocalRoles roles, PeerTransport transport) {
    this(node, roles, transport, null);
  }

  /** Sends small Paxos messages through Akka, where there is a route. */
  public Peers(
      NodeContext node, LocalRoles roles, PeerTransport transport, @Nullable AkkaTransport akka) {
    this.akka = akka;
    this.node = node;
    this.roles = roles;
    this.transport = transport;
  }

  /** The transport, which also carries the reports of the membership protocol. */
  public PeerTransport transport() {
    return transport;
  }

  /** The transport through Akka; null if the node does not use it. */
  public @Nullable AkkaTransport akka() {
    return akka;
  }

  public void injectFaults(NetworkFaults chosen) {
    faults = chosen;
  }

  /**
   * Connects an actor to the actors of the same name on the other nodes, without Akka's remoting.
   */
  public PeerActors connect(String name, ActorRef<?> actor) {
    transport.register(name, actor.unsafeUpcast());
    return new PeerActors(
        (to, message) -> {
          if (node.membership().get().knows(to)) {
            transport.send(to, name, message);
          }
        });
  }

  /**
   * Sends a message, which may be lost. The message is dropped if the destination node doesn't run
   * the role.
   */
  public void send(Effect.Send send) {
    String to = send.node();
    Role role = send.role();
    Message message = send.message();
    if (!node.membership().get().maySend(to, message)) {
      return;
    }
    if (to.equals(node.name())) {
      roles.deliver(PaxosEnvelope.of(role, node.name(), message));
      return;
    }
    NetworkFaults current = faults;
    if (current == null) {
      transmit(to, role, message);
    } else {
      current.intercept(to, () -> transmit(to, role, message));
    }
  }

  private void transmit(String to, Role role, Message message) {
    if (akka == null || !akka.tell(to, role, message)) {
      transport.send(to, role, message);
    }
  }
}
