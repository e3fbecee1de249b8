package synod.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.bytes.ByteReader;
import synod.node.security.Tls;
import synod.paxos.Ballot;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.testkit.Certificates;

class PeerChannelsTest {
  private static final String HOST = "127.0.0.1";

  /** A node that records the messages it receives. */
  private final class Peer implements PeerChannels.Local {
    final NodeLoop loop;
    final PeerChannels channels;
    final List<Message> received = new CopyOnWriteArrayList<>();
    private final String cluster;

    Peer(String name, String cluster) throws IOException {
      this(name, cluster, HOST);
    }

    Peer(String name, Optional<Encryption> encryption) throws IOException {
      this(name, "cluster", HOST, encryption);
    }

    Peer(String name, String cluster, String othersHost) throws IOException {
      this(name, cluster, othersHost, Optional.empty());
    }

    private Peer(String name, String cluster, String othersHost, Optional<Encryption> encryption)
        throws IOException {
      this.cluster = cluster;
      loop = new NodeLoop(name);
      running.add(loop);
      channels =
          new PeerChannels(
              loop,
              name,
              "fingerprint",
              new InetSocketAddress(HOST, 0),
              Map.of("a", othersHost, "b", othersHost),
              encryption,
              Runnable::run,
              this);
    }

    @Override
    public String clusterId() {
      return cluster;
    }

    @Override
    public void receive(String from, Role role, Message message) {
      if (!(message instanceof Message.ProposerDown)) {
        received.add(message);
      }
    }

    boolean reaches(String to) {
      return channels.send(to, Role.ACCEPTOR, new Message.ProgressQuery());
    }

    /** Returns the slots of the accept messages that were received. */
    List<Long> slots() {
      return received.stream()
          .filter(Message.Accept.class::isInstance)
          .map(message -> ((Message.Accept) message).slot())
          .toList();
    }
  }

  private final List<NodeLoop> running = new ArrayList<>();

  @AfterEach
  void stop() {
    running.forEach(NodeLoop::stop);
  }

  private static Message accept(long slot, int bytes) {
    return new Message.Accept(new Ballot(1, "a", 1), slot, new byte[bytes]);
  }

  @Test
  void aSlowTurnIsReported() throws Exception {
    NodeLoop loop = new NodeLoop("a");
    running.add(loop);
    BlockingQueue<Long> turns = new LinkedBlockingQueue<>();
    loop.onLongTurn(turns::add);
    long tooLong = TimeUnit.MILLISECONDS.toNanos(110);
    loop.submit(() -> keepBusy(0)).get();
    loop.submit(() -> keepBusy(tooLong)).get();

    assertThat(turns.poll(10, TimeUnit.SECONDS)).isGreaterThanOrEqualTo(tooLong);
    assertThat(turns).isEmpty();
  }

  private static void keepBusy(long nanos) {
    long began = System.nanoTime();
    while (System.nanoTime() - began < nanos) {
      Thread.onSpinWait();
    }
  }

  @Test
  void oneAnnouncementConnectsBothWays() throws IOException {
    Peer a = new Peer("a", "cluster");
    Peer b = new Peer("b", "cluster");
    assertThat(a.reaches("b")).isFalse();

    a.channels.listens("b", b.channels.port());

    await(() -> a.reaches("b") && b.reaches("a"));
    await(() -> !a.received.isEmpty() && !b.received.isEmpty());
  }

  @Test
  void messagesOfAllSizesArriveInTheirOrder() throws IOException {
    Peer a = new Peer("a", "cluster");
    Peer b = new Peer("b", "cluster");
    a.channels.listens("b", b.channels.port());
    await(() -> a.reaches("b"));

    for (int slot = 1; slot <= 200; slot++) {
      assertThat(a.channels.send("b", Role.ACCEPTOR, accept(slot, slot * 50))).isTrue();
    }
    await(() -> b.slots().size() == 200);
    assertThat(b.slots()).isSorted().doesNotHaveDuplicates();
    assertThat(a.channels.send("b", Role.ACCEPTOR, accept(201, PeerChannels.MAX_FRAME_BYTES)))
        .as("too large for a frame")
        .isFalse();
  }

  @Test
  void aProcessAtANewPortIsFoundAgain() throws IOException {
    Peer a = new Peer("a", "cluster");
    Peer before = new Peer("b", "cluster");
    a.channels.listens("b", before.channels.port());
    await(() -> a.reaches("b"));

    before.loop.stop();
    await(() -> !a.reaches("b"));
    Peer after = new Peer("b", "cluster");
    a.channels.listens("b", after.channels.port());

    await(() -> a.reaches("b") && !after.received.isEmpty());
  }

  @Test
  void aNodeWithAnotherClusterOrNameIsRefused() throws IOException {
    Peer a = new Peer("a", "cluster");
    Peer stranger = new Peer("b", "another cluster");
    a.channels.listens("b", stranger.channels.port());
    Peer misled = new Peer("b", "cluster");
    misled.channels.listens("a", stranger.channels.port());

    // Both peers have retried several times by the time a third peer, created later, is connected.
    Peer friend = new Peer("b", "cluster");
    friend.channels.listens("a", a.channels.port());
    await(() -> friend.reaches("a"));
    assertThat(misled.reaches("a")).isFalse();
    assertThat(stranger.received).isEmpty();
  }

  @Test
  void aPeerWithAnEarlierProtocolVersionIsRefusedWithBothVersions() throws IOException {
    Peer b = new Peer("b", "cluster");
    try (Socket socket = new Socket(HOST, b.channels.port())) {
      socket.getOutputStream().write(new byte[] {0, 0, 0, 2, Frame.HELLO, Hello.VERSION - 1});

      DataInputStream in = new DataInputStream(socket.getInputStream());
      ByteReader answer = new ByteReader(in.readNBytes(in.readInt()));
      assertThat(answer.oneByte()).isEqualTo(Frame.REFUSED);
      assertThat(answer.string())
          .isEqualTo(
              "the channel has protocol version %d, and the receiver supports only version %d",
              Hello.VERSION - 1, Hello.VERSION);
      assertThat(in.read()).as("the connection is closed").isEqualTo(-1);
    }
  }

  @Test
  void withTlsOnlyNodesOfTheSameCaConnect(@TempDir Path directory) throws IOException {
    Certificates lab = Certificates.make(directory.resolve("lab"), "a=" + HOST, "b=" + HOST);
    Certificates other = Certificates.make(directory.resolve("other"), "b=" + HOST);
    Peer a = new Peer("a", Optional.of(tls(lab, "a")));
    Peer foreign = new Peer("b", Optional.of(tls(other, "b")));
    Peer plain = new Peer("b", Optional.empty());
    foreign.channels.listens("a", a.channels.port());
    plain.channels.listens("a", a.channels.port());

    Peer b = new Peer("b", Optional.of(tls(lab, "b")));
    b.channels.listens("a", a.channels.port());
    await(() -> a.reaches("b") && b.reaches("a"));
    await(() -> !a.received.isEmpty() && !b.received.isEmpty());
    assertThat(foreign.reaches("a")).isFalse();
    assertThat(plain.reaches("a")).isFalse();
  }

  private static Tls tls(Certificates files, String node) throws IOException {
    return Tls.read(files.certificate(node), files.key(node), files.ca());
  }

  /**
   * Each delivered message is complete and arrives only once, wherever the connection breaks. The
   * test breaks the connection at every byte of the hello and the messages.
   */
  @Test
  void aConnectionCutAtAnyByteDeliversWholeMessagesOnceOrNot() throws Exception {
    Peer b = new Peer("b", "cluster");
    byte[] stream = recorded();
    int whole = 0;
    for (int cut = 0; cut <= stream.length; cut++) {
      b.received.clear();
      try (Socket socket = new Socket(HOST, b.channels.port())) {
        socket.getOutputStream().write(stream, 0, cut);
        socket.shutdownOutput();
        // The connection ends once the other side has read everything.
        socket.getInputStream().readAllBytes();
      }
      List<Long> slots = b.slots();
      assertThat(slots).isIn(List.of(), List.of(1L), List.of(1L, 2L));
      assertThat(b.received).hasSize(slots.size());
      assertThat(slots.size()).as("cut after " + cut).isGreaterThanOrEqualTo(whole);
      whole = slots.size();
    }
    assertThat(whole).isEqualTo(2);
  }

  @Test
  void aLeaderIsHeardWhileItsLargeValueArrives() throws IOException {
    Peer a = new Peer("a", "cluster");
    Peer b = new Peer("b", "cluster");
    a.channels.listens("b", b.channels.port());
    await(() -> a.reaches("b"));
    Message heartbeat = new Message.Heartbeat(new Ballot(1, "a", 1), 7);

    a.channels.send("b", Role.PROPOSER, heartbeat);
    a.channels.send("b", Role.ACCEPTOR, accept(1, 10));
    await(() -> b.slots().contains(1L));
    assertThat(b.received).containsOnlyOnce(heartbeat);

    // The value is larger than a single read by Netty.
    a.channels.send("b", Role.ACCEPTOR, accept(2, 1_500_000));
    await(() -> b.slots().contains(2L));
    assertThat(b.received).filteredOn(heartbeat::equals).hasSizeGreaterThan(1);
  }

  /** The bytes of a hello and two messages, recorded from a node. */
  private static byte[] recorded() throws IOException {
    var bytes = new java.io.ByteArrayOutputStream();
    var out = new java.io.DataOutputStream(bytes);
    List<byte[]> frames = new ArrayList<>();
    frames.add(new Hello("fingerprint", "cluster", "a", "b", 1).toBytes());
    for (int slot = 1; slot <= 2; slot++) {
      var to = new synod.bytes.ByteWriter().oneByte(Frame.MESSAGE);
      MessageCodec.write(to, Role.ACCEPTOR, accept(slot, 20));
      frames.add(to.toBytes());
    }
    for (byte[] frame : frames) {
      out.writeInt(frame.length);
      out.write(frame);
    }
    return bytes.toByteArray();
  }

  @Test
  void unknownClientsAreDisconnectedAndDelayNoPeer() throws Exception {
    Peer a = new Peer("a", "cluster");
    Peer b = new Peer("b", "cluster");
    byte[][] openings = {
      {'A', 'K', 'K', 'A', 1, -1, -1, -1, 127},
      "GET / HTTP/1.1\r\n\r\n".getBytes(java.nio.charset.StandardCharsets.US_ASCII),
      {0, 0, 0, 1, Frame.PING},
      {0, 0, 0, 1, Frame.HELLO},
    };
    for (byte[] opening : openings) {
      try (Socket socket = new Socket(HOST, b.channels.port())) {
        socket.getOutputStream().write(opening);
        assertThat(socket.getInputStream().readAllBytes()).isEmpty();
      }
    }
    List<Socket> silent = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      Socket socket = new Socket(HOST, b.channels.port());
      socket.getOutputStream().write(new byte[] {0, 0, 3});
      silent.add(socket);
    }
    a.channels.listens("b", b.channels.port());
    await(() -> a.reaches("b") && !b.received.isEmpty());
    for (Socket socket : silent) {
      assertThat(socket.getInputStream().read()).as("is closed").isNegative();
      socket.close();
    }
  }

  /** A relay between two nodes that stops reading on request. */
  private static final class Relay implements AutoCloseable {
    final ServerSocket server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    final AtomicInteger connections = new AtomicInteger();
    volatile boolean stalled;

    Relay(int target) throws IOException {
      Thread thread = new Thread(() -> accept(target), "relay");
      thread.setDaemon(true);
      thread.start();
    }

    private void accept(int target) {
      try {
        while (true) {
          Socket near = server.accept();
          Socket far = new Socket(HOST, target);
          connections.incrementAndGet();
          pump(near, far);
          pump(far, near);
        }
      } catch (IOException closed) {
        // The test is over.
      }
    }

    private void pump(Socket from, Socket to) {
      Thread thread =
          new Thread(
              () -> {
                byte[] buffer = new byte[1 << 16];
                try (InputStream in = from.getInputStream();
                    OutputStream out = to.getOutputStream()) {
                  for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                    while (stalled) {
                      LockSupport.parkNanos(1_000_000);
                    }
                    out.write(buffer, 0, read);
                  }
                } catch (IOException broken) {
                  // The opposite direction of the connection has been closed too.
                }
              },
              "relay");
      thread.setDaemon(true);
      thread.start();
    }

    @Override
    public void close() throws IOException {
      server.close();
    }
  }

  @Test
  void aPeerThatStopsReadingLosesMessagesAndIsReconnected() throws IOException {
    Peer a = new Peer("a", "cluster");
    // Peer b uses a different address, so that it cannot connect to the other node directly and
    // bypass the relay.
    Peer b = new Peer("b", "cluster", "127.0.0.2");
    try (Relay relay = new Relay(b.channels.port())) {
      a.channels.listens("b", relay.server.getLocalPort());
      await(() -> a.reaches("b"));
      int before = relay.connections.get();
      relay.stalled = true;

      // Send thirty times the limit on queued bytes. Queuing all of it would exceed the test's
      // heap.
      for (int slot = 1;
          slot <= 120 && a.channels.send("b", Role.ACCEPTOR, accept(slot, 1 << 20)); ) {
        slot++;
      }
      await(() -> !a.reaches("b"));
      relay.stalled = false;
      await(() -> a.reaches("b"));
      assertThat(relay.connections.get()).isGreaterThan(before);
      assertThat(b.slots()).doesNotHaveDuplicates().hasSizeLessThan(120);
    }
  }

  private static void await(BooleanSupplier condition) {
    long deadline = System.nanoTime() + Duration.ofSeconds(20).toNanos();
    while (!condition.getAsBoolean()) {
      assertThat(System.nanoTime()).as("waited in vain").isLessThan(deadline);
      LockSupport.parkNanos(2_000_000);
    }
  }
}
