package synod.node.peer;

import akka.actor.typed.ActorRef;
import synod.node.config.Members;
import synod.node.message.CborSerializable;
import synod.paxos.Message;
import synod.paxos.Role;

/**
 * Carries messages to other nodes: over {@link ChannelTransport}, or over a simulated network. Any
 * message may be lost or reordered. Thread-safe.
 */
public interface PeerTransport {
  /** Sets the nodes that this node sends messages to and accepts messages from. */
  void connectTo(Members members);

  void send(String to, Role role, Message message);

  /** Sends a message to the actor that is {@linkplain #register registered} under this name. */
  void send(String to, String actor, CborSerializable message);

  /** Makes a local actor reachable from other nodes. */
  void register(String actor, ActorRef<CborSerializable> ref);
}
