package synod.node.runtime;

import akka.actor.typed.ActorSystem;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.node.config.NodeConfig;
import synod.node.message.Envelope;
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

  private final Fragmenter parts;
  private final Map<Role, PeerActors> remote = new EnumMap<>(Role.class);

  /** Nodes whose messages were refused: each is logged once. */
  private final Set<String> refused = ConcurrentHashMap.newKeySet();

  /** Null until the channels are open; until then Akka carries every message. */
  private volatile PeerChannels channels;

  /** Null unless a test injects network faults. */
  private volatile NetworkFaults disturbance;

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
    this.parts = new Fragmenter(system, node.config().limits().partBytes());
    participation.onMembersChanged(this::membersChanged);
  }

  /**
   * Sends later messages over a channel if one to their node is connected, and over Akka otherwise.
   */
  public void use(PeerChannels opened) {
    channels = opened;
    membersChanged();
  }

  public void disturb(NetworkFaults chosen) {
    disturbance = chosen;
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
    NetworkFaults present = disturbance;
    if (present == null) {
      transmit(to, role, message);
    } else {
      present.carry(to, () -> transmit(to, role, message));
    }
  }

  private void transmit(String to, Role role, Message message) {
    PeerChannels fast = channels;
    if (fast != null && fast.send(to, role, message)) {
      return;
    }
    Envelope envelope =
        new Envelope(
            Envelope.VERSION,
            fingerprint,
            participation.clusterId(),
            node.name(),
            fast == null ? 0 : fast.port(),
            message);
    parts.send(part -> remote.get(role).send(to, part), envelope, MessageCodec.sizeOf(message));
  }

  /**
   * Whether a message comes from a node of this cluster with the same configuration; others are
   * refused.
   */
  public boolean admits(Envelope envelope) {
    boolean known = participation.members().known(envelope.from()).isPresent();
    boolean alike = envelope.fingerprint().equals(fingerprint);
    boolean isReadable = envelope.version() == Envelope.VERSION;
    if (known && isReadable && alike && envelope.clusterId().equals(participation.clusterId())) {
      if (channels != null) {
        channels.listens(envelope.from(), envelope.channelPort());
      }
      return true;
    }
    node.events().publish(new NodeEvent.MessageRefused(node.name(), envelope.from()));
    if (refused.add(envelope.from())) {
      LOG.warn(
          "messages from {} are refused: {}",
          envelope.from(),
          !known
              ? "no node of that name is known here"
              : !isReadable
                  ? "they have format version "
                      + envelope.version()
                      + ", and this program reads only version "
                      + Envelope.VERSION
                  : alike
                      ? "it belongs to the cluster " + envelope.clusterId()
                      : "it is configured otherwise: " + envelope.fingerprint());
    }
    return false;
  }
}
