package synod.node.peer;

import akka.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import synod.node.message.RoleMessage;
import synod.node.runtime.LocalRoles;
import synod.node.runtime.NodeContext;
import synod.node.state.MembershipFacts;
import synod.paxos.Message;
import synod.paxos.Role;

/** Sends messages from this node's roles to the roles of all nodes. Thread-safe. */
public final class Peers {
  private final NodeContext node;
  private final LocalRoles roles;
  private final MembershipFacts membership;
  private final PeerTransport transport;

  /** The injected network faults; null except in tests. */
  private volatile @Nullable NetworkFaults faults;

  public Peers(NodeContext node, LocalRoles roles, PeerTransport transport) {
    this.node = node;
    this.roles = roles;
    membership = node.state().membership();
    this.transport = transport;
  }

  /** The transport, which also carries the reports of the membership protocol. */
  public PeerTransport transport() {
    return transport;
  }

  public void disturb(NetworkFaults chosen) {
    faults = chosen;
  }

  /**
   * Connects an actor to the actors of the same name on the other nodes, without Akka's remoting.
   */
  public PeerActors connect(String name, ActorRef<?> actor) {
    transport.register(name, actor.unsafeUpcast());
    return new PeerActors(
        (to, message) -> {
          if (membership.view().knows(to)) {
            transport.send(to, name, message);
          }
        });
  }

  /**
   * Sends a message, which may be lost. The message is dropped if the destination node doesn't run
   * the role.
   */
  public void send(String to, Role role, Message message) {
    if (!membership.view().maySend(to, message)) {
      return;
    }
    if (to.equals(node.name())) {
      roles.get(role).send(new RoleMessage.FromHere(message));
      return;
    }
    NetworkFaults present = faults;
    if (present == null) {
      transport.send(to, role, message);
    } else {
      present.carry(to, () -> transport.send(to, role, message));
    }
  }
}
