package synod.node;

import akka.actor.typed.ActorRef;
import synod.membership.MembershipView;
import synod.membership.PeerReport;
import synod.node.message.ActorMessage;
import synod.node.message.MembershipMessage;
import synod.node.peer.PeerTransport;
import synod.paxos.Message;
import synod.paxos.Role;

/** A network that loses every message. */
public class NoTransport implements PeerTransport {
  @Override
  public void connectTo(MembershipView view) {}

  @Override
  public void publish(PeerReport report) {}

  @Override
  public void deliverReportsTo(ActorRef<MembershipMessage> actor) {}

  @Override
  public void send(String to, Role role, Message message) {}

  @Override
  public void send(String to, String actor, ActorMessage message) {}

  @Override
  public void register(String actor, ActorRef<ActorMessage> ref) {}
}
