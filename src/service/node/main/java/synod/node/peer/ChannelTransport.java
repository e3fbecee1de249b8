package synod.node.peer;

import akka.actor.typed.ActorRef;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import synod.logging.Log;
import synod.membership.Address;
import synod.membership.Hosts;
import synod.membership.Member;
import synod.membership.MembershipView;
import synod.membership.PeerReport;
import synod.model.bytes.CodecException;
import synod.node.config.Addresses;
import synod.node.config.StartException;
import synod.node.health.NodeEvent;
import synod.node.loop.NodeLoop;
import synod.node.message.AcceptorMessage;
import synod.node.message.ActorMessage;
import synod.node.message.MembershipMessage;
import synod.node.message.PaxosEnvelope;
import synod.node.message.ProposerMessage;
import synod.node.peer.akka.AkkaTransport;
import synod.node.peer.channel.PeerChannels;
import synod.node.peer.channel.PeerPort;
import synod.node.peer.channel.PeerTraffic;
import synod.node.peer.channel.ReportChannels;
import synod.node.runtime.LocalRoles;
import synod.node.runtime.NodeContext;
import synod.node.state.AdmissionLimits;
import synod.node.state.Fact;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.platform.concurrent.Causes;

/**
 * Connects a node's actors to its {@link PeerChannels}. The transport does not wait for Akka's
 * remoting or the Akka cluster.
 */
public final class ChannelTransport implements PeerTransport, PeerChannels.Local {
  private static final Log LOG = Log.of(ChannelTransport.class);

  /**
   * Maximum number of refused senders that are logged. An attacker can make up any number of sender
   * names.
   */
  private static final int MAX_LOGGED_REFUSALS = 100;

  private final NodeContext node;
  private final LocalRoles roles;
  private final NodeLoop loop;
  private final PeerPort port;
  private final PeerChannels channels;
  private final ReportChannels reports;
  private final ReportForwarder received = new ReportForwarder();
  private final Map<String, ActorRef<ActorMessage>> actors = new ConcurrentHashMap<>();

  /** The senders whose refusal has been logged. */
  private final Set<String> refusals = ConcurrentHashMap.newKeySet();

  // The latest input of the channels. Only the membership actor changes it after the start.
  private Map<String, PeerChannels.Peer> peers = Map.of();
  private List<Address> contacts = List.of();
  private @Nullable PeerReport published;
  private byte[] encoded = {};

  /**
   * Opens the peer port and starts connecting to the other nodes.
   *
   * @throws synod.node.config.StartException if the port cannot be bound
   */
  public static ChannelTransport open(NodeContext node, LocalRoles roles, NodeLoop loop) {
    ChannelTransport transport = new ChannelTransport(node, roles, loop);
    Member at = node.config().listening();
    try {
      transport.port.listen(
          new InetSocketAddress(Addresses.bindable(at.host()), at.peerPort()),
          connection -> transport.channels.accept(connection, transport.reports));
    } catch (IOException e) {
      String address = Hosts.withPort(at.host(), at.peerPort());
      throw new StartException(
          at.name() + " cannot listen on " + address + ": " + Causes.message(e), e);
    }
    transport.connectTo(node.membership().get());
    return transport;
  }

  private ChannelTransport(NodeContext node, LocalRoles roles, NodeLoop loop) {
    this.node = node;
    this.roles = roles;
    this.loop = loop;
    port = new PeerPort(loop, node.config().security().tls().map(tls -> tls));
    channels =
        new PeerChannels(port, node.name(), node.incarnation(), node.config().fingerprint(), this);
    reports =
        new ReportChannels(
            port,
            node.config().self().address(),
            node.config().fingerprint(),
            node.config().membership().suspectTimeout(),
            received);
  }

  /** Returns a thread-safe, live view of the traffic with each known peer, by name. */
  public Map<String, PeerTraffic> traffic() {
    return channels.traffic();
  }

  /** Returns a thread-safe, live view of why the nodes at some addresses refuse this node. */
  public Map<Address, String> refusals() {
    return reports.refusals();
  }

  /** Creates the transport through Akka, which relies on the handshakes of these channels. */
  public AkkaTransport akkaTransport(Fact<AdmissionLimits> limits) {
    return new AkkaTransport(node, channels, limits, loop);
  }

  @Override
  public void connectTo(MembershipView view) {
    Map<String, PeerChannels.Peer> next = new HashMap<>();
    view.peers()
        .forEach(
            (name, route) ->
                next.put(
                    name,
                    new PeerChannels.Peer(
                        route.address().host(),
                        route.address().port(),
                        route.isMember() && route.incarnation() != 0)));
    if (!next.equals(peers)) {
      peers = next;
      refusals.clear();
      channels.connectTo(next);
    }
    if (!view.contacts().equals(contacts)) {
      contacts = view.contacts();
      reports.contact(contacts);
    }
  }

  @Override
  public void publish(PeerReport report) {
    if (!report.equals(published)) {
      published = report;
      encoded = report.encode();
    }
    reports.publish(encoded);
  }

  @Override
  public void deliverReportsTo(ActorRef<MembershipMessage> actor) {
    received.deliverTo(actor);
  }

  @Override
  public void send(String to, Role role, Message message) {
    channels.send(to, role, message);
  }

  @Override
  public void send(String to, String actor, ActorMessage message) {
    PeerChannels.ActorMessage serialized = ActorMessageCodec.encode(actor, message);
    if (message.yieldsToPaxos()) {
      channels.sendUnlessCongested(to, serialized);
    } else {
      channels.send(to, serialized);
    }
  }

  @Override
  public void register(String actor, ActorRef<ActorMessage> ref) {
    actors.put(actor, ref);
  }

  @Override
  public String clusterId() {
    return node.membership().get().durable().clusterId();
  }

  @Override
  public void receive(String from, long incarnation, Role role, Message message) {
    if (node.membership().get().mayReceive(from, incarnation, message, node.now())) {
      roles.deliver(PaxosEnvelope.of(role, from, message));
    }
  }

  @Override
  public void exited(String peer) {
    roles.acceptor().send(new AcceptorMessage.Paxos(peer, new Message.ProposerDown()));
    roles.proposer().send(new ProposerMessage.Paxos(peer, new Message.ProposerDown()));
  }

  @Override
  public void receive(String from, long incarnation, PeerChannels.ActorMessage message) {
    ActorRef<ActorMessage> actor = actors.get(message.actor());
    if (actor == null || !node.membership().get().isVerified(from, incarnation)) {
      return;
    }
    try {
      actor.tell(ActorMessageCodec.decode(message));
    } catch (CodecException e) {
      LOG.warn("a message from {} cannot be decoded and is dropped: {}", from, e.toString());
    }
  }

  @Override
  public void refused(String from, String reason) {
    node.events().publish(new NodeEvent.MessageRefused(node.name(), from));
    if (refusals.size() < MAX_LOGGED_REFUSALS && refusals.add(from)) {
      LOG.warn("messages from {} are refused: {}", from, reason);
    }
  }
}
