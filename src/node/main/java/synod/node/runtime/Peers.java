package synod.node.runtime;

import akka.actor.typed.ActorSystem;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.node.config.NodeConfig;
import synod.node.message.Envelope;
import synod.node.message.Fragment;
import synod.node.message.RoleMessage;
import synod.node.status.NodeEvent;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.wire.MessageCodec;
import synod.wire.PeerChannels;

/** Sends messages from this node's roles to the roles of all nodes. Thread-safe. */
public final class Peers {
  private static final Logger LOG = LoggerFactory.getLogger(Peers.class);

  private final NodeContext node;
  private final LocalRoles roles;
  private final Participation participation;
  private final String fingerprint;

  private final AtomicLong lastMessageId = new AtomicLong();
  private final Map<Role, PeerActors> remote = new EnumMap<>(Role.class);

  /** Nodes whose messages were refused, tracked so that each node is logged only once. */
  private final Set<String> refused = ConcurrentHashMap.newKeySet();

  /** Null until the peer channels are open; until then all messages are sent over Akka. */
  private volatile PeerChannels channels;

  /** Null unless a test injects network faults. */
  private volatile NetworkFaults faults;

  public Peers(
      ActorSystem<?> system, NodeContext node, LocalRoles roles, Participation participation) {
    this.node = node;
    this.roles = roles;
    this.participation = participation;
    this.fingerprint = node.config().fingerprint();
    for (Role role : Role.values()) {
      String path = "/user/" + role.label();
      remote.put(role, new PeerActors(system, node.config(), participation::members, path));
    }
    participation.onMembersChanged(this::membersChanged);
  }

  /**
   * Starts using the peer channels. Messages to a node without a connected channel are still sent
   * over Akka.
   */
  public void use(PeerChannels opened) {
    channels = opened;
    membersChanged();
  }

  public void disturb(NetworkFaults chosen) {
    faults = chosen;
  }

  /** Reconnects, since members may have moved, joined or left. */
  private void membersChanged() {

    refused.clear();
    if (channels != null) {
      channels.connectTo(hosts());
    }
  }

  /** The hosts of the other nodes, by node name. */
  public Map<String, String> hosts() {
    return participation.members().allKnown().stream()
        .filter(peer -> !peer.name().equals(node.name()))
        .collect(Collectors.toMap(NodeConfig.Node::name, NodeConfig.Node::host));
  }

  /**
   * Sends a message, which may be lost. It is always lost if the other node doesn't run the role.
   */
  public void send(String to, Role role, Message message) {
    if (to.equals(node.name())) {
      roles.get(role).tell(new RoleMessage.FromHere(message));
      return;
    }
    NetworkFaults present = faults;
    if (present == null) {
      transmit(to, role, message);
    } else {
      present.carry(to, () -> transmit(to, role, message));
    }
  }

  private void transmit(String to, Role role, Message message) {
    PeerChannels open = channels;
    if (open != null && open.send(to, role, message)) {
      return;
    }
    int port = open == null ? 0 : open.port();
    String cluster = participation.clusterId();
    byte[] bytes = MessageCodec.encode(message);
    int partBytes = node.config().limits().partBytes();
    for (Fragment part :
        Fragment.split(node.incarnation(), lastMessageId.incrementAndGet(), bytes, partBytes)) {
      remote
          .get(role)
          .send(to, new Envelope(Envelope.VERSION, fingerprint, cluster, node.name(), port, part));
    }
  }

  /**
   * Whether a message comes from a node of this cluster with the same configuration. All other
   * messages are refused.
   */
  public boolean admits(Envelope envelope) {
    Optional<String> refusal = refusal(envelope);
    if (refusal.isEmpty()) {
      if (channels != null) {
        channels.listens(envelope.from(), envelope.channelPort());
      }
      return true;
    }
    node.events().publish(new NodeEvent.MessageRefused(node.name(), envelope.from()));
    if (refused.add(envelope.from())) {
      LOG.warn("messages from {} are refused: {}", envelope.from(), refusal.get());
    }
    return false;
  }

  private Optional<String> refusal(Envelope envelope) {
    if (participation.members().known(envelope.from()).isEmpty()) {
      return Optional.of("no node of that name is known here");
    } else if (envelope.version() != Envelope.VERSION) {
      return Optional.of(
          "they have format version "
              + envelope.version()
              + ", and this program reads only version "
              + Envelope.VERSION);
    } else if (!envelope.fingerprint().equals(fingerprint)) {
      return Optional.of(
          "it has a different configuration, with fingerprint " + envelope.fingerprint());
    } else if (!envelope.clusterId().equals(participation.clusterId())) {
      return Optional.of("it belongs to the cluster " + envelope.clusterId());
    }
    return Optional.empty();
  }
}
