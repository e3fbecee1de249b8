package synod.node.peer.channel;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import synod.membership.Address;
import synod.model.bytes.ByteReader;
import synod.node.config.FreePorts;
import synod.node.loop.NodeLoop;
import synod.paxos.Message;
import synod.paxos.Role;

/** A node that knows the nodes {@code a} and {@code b}, and records what it receives. */
final class TestPeer implements PeerChannels.Local, ReportChannels.Listener {
  private static final String HOST = "127.0.0.1";
  private static final AtomicLong INCARNATIONS = new AtomicLong();

  final NodeLoop loop;
  final int port = FreePorts.find(1).get(0);
  final PeerPort listener;
  final PeerChannels channels;
  final Address address = new Address(HOST, port);
  final ReportChannels reports;

  /** The latest report on each open connection for reports. */
  final Map<Address, String> reported = new ConcurrentHashMap<>();

  final List<Address> callers = new CopyOnWriteArrayList<>();
  final List<Message> received = new CopyOnWriteArrayList<>();
  final List<String> refusals = new CopyOnWriteArrayList<>();

  final Set<String> down = ConcurrentHashMap.newKeySet();

  /** The names of the actors for which messages have arrived. */
  final Set<String> probes = ConcurrentHashMap.newKeySet();

  volatile String cluster = "cluster";

  private final String name;
  private final long incarnation = INCARNATIONS.incrementAndGet();
  private final Map<String, PeerChannels.Peer> peers = new HashMap<>();

  TestPeer(String name, Optional<PeerTls> tls) throws IOException {
    this.name = name;
    loop = new NodeLoop(name);
    listener = new PeerPort(loop, tls);
    channels = new PeerChannels(listener, name, incarnation, "fingerprint", this);
    connectTo(name.equals("a") ? "b" : "a", 1);
    reports =
        new ReportChannels(listener, address, "fingerprint", TimeUnit.MINUTES.toNanos(1), this);
    listener.listen(
        new InetSocketAddress(HOST, port), connection -> channels.accept(connection, reports));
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

  /** Connects to this node, and sends one frame. */
  Socket call(byte[] frame) throws IOException {
    Socket socket = new Socket(HOST, port);
    socket.setSoTimeout(20_000);
    send(socket, frame);
    return socket;
  }

  static void send(Socket socket, byte[] frame) throws IOException {
    socket
        .getOutputStream()
        .write(
            ByteBuffer.allocate(Integer.BYTES + frame.length)
                .putInt(frame.length)
                .put(frame)
                .array());
  }

  /** Reads a frame, which must be of the given kind, and returns the string in it. */
  static String read(Socket socket, int kind) throws IOException {
    return frame(socket, kind).string();
  }

  /** Reads a frame, which must be of the given kind, and returns its content. */
  static ByteReader frame(Socket socket, int kind) throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    ByteReader frame = new ByteReader(in.readNBytes(in.readInt()));
    assertThat(frame.oneByte()).isEqualTo(kind);
    return frame;
  }

  /** Reads a refusal, after which the connection must end. */
  static String refusal(Socket socket) throws IOException {
    String reason = read(socket, Frame.REFUSED);
    assertThat(socket.getInputStream().read()).as("the connection is closed").isNegative();
    return reason;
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
  public void receive(String from, long incarnation, Role role, Message message) {
    received.add(message);
  }

  @Override
  public void exited(String peer) {
    down.add(peer);
  }

  @Override
  public void receive(String from, long incarnation, PeerChannels.ActorMessage message) {
    probes.add(message.actor());
  }

  @Override
  public void refused(String from, String reason) {
    refusals.add(reason);
  }

  @Override
  public void reported(Address from, byte[] report) {
    reported.put(from, new ByteReader(report).string());
  }

  @Override
  public void disconnected(Address from) {
    reported.remove(from);
  }

  @Override
  public void called(Address from) {
    callers.add(from);
  }
}
