package synod.simulation.actors;

import akka.actor.typed.ActorRef;
import synod.membership.Address;
import synod.membership.MembershipView;
import synod.membership.PeerReport;
import synod.node.message.ActorMessage;
import synod.node.message.MembershipMessage;
import synod.node.peer.PeerTransport;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.simulation.node.ReportLinks;

/** The connections of one process, over the simulated network. */
final class SimulatedTransport implements PeerTransport, ReportLinks.Listener {
  private final Host host;
  final ReportLinks links;

  SimulatedTransport(Host host) {
    this.host = host;
    links = new ReportLinks(host, this);
  }

  @Override
  public void connectTo(MembershipView view) {
    links.contact(view.contacts());
  }

  @Override
  public void publish(PeerReport report) {
    links.publish(PeerReport.decode(report.encode()));
  }

  /** Does nothing, because {@link VirtualNode#tell} finds the actor. */
  @Override
  public void deliverReportsTo(ActorRef<MembershipMessage> actor) {}

  @Override
  public void received(Address from, PeerReport report) {
    host.sim().trace().add(7, host.index() * 100L + report.state().ordinal());
    host.node().tell(new MembershipMessage.Reported(from, report));
  }

  @Override
  public void called(Address from) {
    host.node().tell(new MembershipMessage.Called(from));
  }

  @Override
  public void disconnected(Address from) {
    host.node().tell(new MembershipMessage.Disconnected(from));
  }

  @Override
  public void send(String to, Role role, Message message) {
    Effect.Send send = addressed(to, role, message);
    if (host.admits(send)) {
      ActorSimulation sim = host.sim();
      Host target = sim.node(host.view().peers().get(to).address().host());
      String from = host.name();
      long process = host.node().incarnation();
      sim.watch().routed(host, target, message);
      sim.network().carry(host, target, message, () -> target.receive(from, process, send));
    }
  }

  @Override
  public void send(String to, String actor, ActorMessage message) {
    throw new UnsupportedOperationException("only the roles of a simulated node send messages");
  }

  @Override
  public void register(String actor, ActorRef<ActorMessage> ref) {
    throw new UnsupportedOperationException("only the roles of a simulated node receive messages");
  }

  /** Restores the effect that a role has passed to its transport. */
  static Effect.Send addressed(String to, Role role, Message message) {
    return switch (role) {
      case ACCEPTOR -> new Effect.ToAcceptor(to, (Message.ForAcceptor) message);
      case PROPOSER -> new Effect.ToProposer(to, (Message.ForProposer) message);
      case LEARNER -> new Effect.ToLearner(to, (Message.ForLearner) message);
      case GATEWAY -> new Effect.ToGateway(to, (Message.ForGateway) message);
    };
  }
}
