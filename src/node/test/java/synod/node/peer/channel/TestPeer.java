package synod.node.peer.channel;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import synod.node.config.FreePorts;
import synod.paxos.Message;
import synod.paxos.Role;

/** A node that knows the nodes {@code a} and {@code b}, and records what it receives. */
final class TestPeer implements PeerChannels.Local {
  private static final String HOST = "127.0.0.1";
  private static final AtomicLong INCARNATIONS = new AtomicLong();

  final NodeLoop loop;
  final int port = FreePorts.find(1).get(0);
  final PeerPort listener;
  final PeerChannels channels;
  final List<Message> received = new CopyOnWriteArrayList<>();
  final List<String> refusals = new CopyOnWriteArrayList<>();
  final List<String> vanished = new CopyOnWriteArrayList<>();
  final Set<String> claims = ConcurrentHashMap.newKeySet();
  final Set<String> down = ConcurrentHashMap.newKeySet();

  /** The names of the actors for which messages have arrived. */
  final Set<String> probes = ConcurrentHashMap.newKeySet();

  volatile String cluster = "cluster";
  volatile boolean applies;

  private final String name;
  private final long incarnation = INCARNATIONS.incrementAndGet();
  private final Map<String, PeerChannels.Peer> peers = new HashMap<>();

  TestPeer(String name, Optional<Encryption> encryption) throws IOException {
    this.name = name;
    loop = new NodeLoop(name);
    listener = new PeerPort(loop, encryption);
    channels = new PeerChannels(listener, name, incarnation, "fingerprint", this);
    connectTo(name.equals("a") ? "b" : "a", 1);
    listener.listen(new InetSocketAddress(HOST, port), channels::accept);
  }

  void connectTo(String peer, int peerPort) {
    peers.put(peer, new PeerChannels.Peer(HOST, peerPort, true));
    channels.connectTo(Map.copyOf(peers));
  }

  /**
   * Sends a probe message, and returns whether any probe has arrived since this method last
   * returned true.
   */
  boolean reaches(TestPeer other) {
    String probe = "probe of " + incarnation;
    channels.send(other.name, new PeerChannels.ActorMessage(probe, "", new byte[0]));
    return other.probes.remove(probe);
  }

  /** Returns the slots of the accept messages that were received. */
  List<Long> slots() {
    return received.stream()
        .filter(Message.Accept.class::isInstance)
        .map(message -> ((Message.Accept) message).slot())
        .toList();
  }

  @Override
  public String clusterId() {
    return cluster;
  }

  @Override
  public PeerChannels.Peer address() {
    return new PeerChannels.Peer(HOST, port, false);
  }

  @Override
  public boolean applies() {
    return applies;
  }

  @Override
  public Optional<byte[]> introduction() {
    return Optional.empty();
  }

  @Override
  public void receive(String from, Role role, Message message) {
    if (message instanceof Message.ProposerDown) {
      down.add(from);
    } else {
      received.add(message);
    }
  }

  @Override
  public void receive(String from, PeerChannels.ActorMessage message) {
    probes.add(message.actor());
  }

  @Override
  public void refused(String from, String reason) {
    refusals.add(reason);
  }

  @Override
  public void claimedBy(String peer) {
    claims.add(peer);
  }

  @Override
  public void vanished(String peer) {
    vanished.add(peer);
  }
}
