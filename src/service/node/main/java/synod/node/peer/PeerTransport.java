package synod.node.peer;

import akka.actor.typed.ActorRef;
import synod.membership.MembershipView;
import synod.membership.PeerReport;
import synod.node.message.ActorMessage;
import synod.node.message.MembershipMessage;
import synod.paxos.Message;
import synod.paxos.Role;

/**
 * Carries messages to other nodes: over {@link ChannelTransport}, or over a simulated network. Any
 * message may be lost or reordered. Thread-safe.
 */
public interface PeerTransport {
  /** Connects to the peers and contacts of a view, and disconnects from all other nodes. */
  void connectTo(MembershipView view);

  /**
   * Sends a report to the nodes that are connected to this node, or that connect before the next
   * one.
   */
  void publish(PeerReport report);

  /**
   * Delivers the reports of other nodes to the membership actor, including those that have been
   * waiting.
   */
  void deliverReportsTo(ActorRef<MembershipMessage> actor);

  void send(String to, Role role, Message message);

  /** Sends a message to the actor that is {@linkplain #register registered} under this name. */
  void send(String to, String actor, ActorMessage message);

  /** Makes a local actor reachable from other nodes. */
  void register(String actor, ActorRef<ActorMessage> ref);
}
