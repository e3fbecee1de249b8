package synod.node.peer.channel;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import synod.membership.Address;
import synod.model.bytes.ByteWriter;
import synod.node.loop.NodeLoop;
import synod.node.security.AllowedNames;
import synod.node.security.Tls;
import synod.node.security.TlsSettings;
import synod.paxos.Ballot;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.platform.concurrent.Poll;
import synod.testsupport.Certificates;
import synod.testsupport.FakeNameServer;

class PeerChannelsIT {
  private static final String HOST = "127.0.0.1";

  private final List<NodeLoop> running = new ArrayList<>();

  private TestPeer peer(String name) throws IOException {
    return peer(name, Optional.empty());
  }

  private TestPeer peer(String name, Optional<PeerTls> tls) throws IOException {
    TestPeer peer = new TestPeer(name, tls);
    running.add(peer.loop);
    return peer;
  }

  @AfterEach
  void stop() {
    running.forEach(NodeLoop::stop);
  }

  private static Message accept(long slot, int bytes) {
    return new Message.Accept(new Ballot(1, "a", 1), slot, new byte[bytes]);
  }

  @Test
  void aSlowTurnIsReported() throws Exception {
    long began = System.nanoTime();
    NodeLoop loop = new NodeLoop("a");
    running.add(loop);
    List<Long> turns = new CopyOnWriteArrayList<>();
    loop.onStall(turns::add);
    long tooLong = TimeUnit.MILLISECONDS.toNanos(110);
    loop.submit(() -> keepBusy(0)).get();
    loop.submit(() -> keepBusy(tooLong)).get();

    // On a busy machine, any other turn may be slow too.
    await(() -> turns.stream().anyMatch(nanos -> nanos >= tooLong));
    assertThat(turns).allMatch(nanos -> nanos >= TimeUnit.MILLISECONDS.toNanos(100));
    assertThat(turns.stream().mapToLong(nanos -> nanos).sum())
        .as("no turn is reported twice")
        .isLessThan(System.nanoTime() - began);
  }

  private static void keepBusy(long nanos) {
    long began = System.nanoTime();
    while (System.nanoTime() - began < nanos) {
      Thread.onSpinWait();
    }
  }

  @Test
  void messagesOfAllSizesArriveInTheirOrder() throws IOException {
    TestPeer a = peer("a");
    TestPeer b = peer("b");
    a.connectTo("b", b.port);
    await(() -> a.reaches(b));

    for (int slot = 1; slot <= 200; slot++) {
      a.channels.send("b", Role.ACCEPTOR, accept(slot, slot * 50));
    }
    await(() -> b.slots().size() == 200);
    assertThat(b.slots()).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void aMisroutedMessageIsDroppedAndCounted() throws IOException {
    TestPeer a = peer("a");
    TestPeer b = peer("b");
    a.connectTo("b", b.port);
    b.connectTo("a", a.port);
    await(() -> b.reaches(a) && a.reaches(b));

    a.channels.send("b", Role.LEARNER, accept(1, 1));
    a.channels.send("b", Role.ACCEPTOR, accept(2, 1));

    await(() -> !b.slots().isEmpty());
    assertThat(b.slots()).containsExactly(2L);
    assertThat(b.channels.traffic().get("a").misroutedMessages()).isOne();
  }

  @Test
  void aCongestedConnectionDropsReportsButNoOtherMessages() throws IOException {
    TestPeer a = peer("a");
    TestPeer b = peer("b");
    a.connectTo("b", b.port);
    await(() -> a.reaches(b));

    // Nothing is flushed during a task of the loop, so the large value is a backlog.
    a.loop.execute(
        () -> {
          a.channels.sendUnlessCongested("b", toActor("report before"));
          a.channels.send("b", Role.ACCEPTOR, accept(1, 1 << 20));
          a.channels.sendUnlessCongested("b", toActor("report during"));
          a.channels.send("b", toActor("request"));
          a.channels.send("b", Role.ACCEPTOR, accept(2, 1));
        });
    await(() -> b.slots().size() == 2);
    a.channels.sendUnlessCongested("b", toActor("report after"));

    await(() -> b.probes.contains("report after"));
    assertThat(b.probes).contains("report before", "request").doesNotContain("report during");
  }

  private static PeerChannels.ActorMessage toActor(String actor) {
    return new PeerChannels.ActorMessage(actor, "", new byte[0]);
  }

  @Test
  void aPeerThatHasEndedIsReportedAsDown() throws IOException {
    TestPeer a = peer("a");
    TestPeer b = peer("b");
    a.connectTo("b", b.port);
    await(() -> a.reaches(b));
    a.down.clear();

    b.loop.stop();

    await(() -> a.down.contains("b"));
    await(() -> a.channels.traffic().get("b").hasExited());
  }

  @Test
  void aTicketIdentifiesItsHolderWhileTheConnectionIsOpen() throws IOException {
    TestPeer a = peer("a");
    TestPeer b = peer("b");
    a.connectTo("b", b.port);
    await(() -> a.reaches(b));
    long ticket = a.channels.traffic().get("b").ticket();

    assertThat(b.channels.holderOf(ticket).name()).isEqualTo("a");
    assertThat(b.channels.holderOf(ticket + 1)).isNull();
    a.loop.stop();
    await(() -> b.channels.holderOf(ticket) == null);
  }

  @Test
  void aNodeThatDialsAnotherNameOrIsUnknownIsRefused() throws IOException {
    TestPeer b = peer("b");

    assertThat(refusal(b, new Hello("fingerprint", "a", "c", 1, b.cluster)))
        .isEqualTo("this is b, not c");
    assertThat(refusal(b, new Hello("fingerprint", "c", "b", 1, b.cluster)))
        .isEqualTo("no node named c is known to b");
  }

  private static String refusal(TestPeer peer, Hello hello) throws IOException {
    try (Socket socket = peer.call(hello.toBytes())) {
      return TestPeer.refusal(socket);
    }
  }

  @Test
  void anotherClusterReachesNeitherActorsNorRoles() throws IOException {
    TestPeer a = peer("a");
    TestPeer b = peer("b");
    a.cluster = "another";
    a.connectTo("b", b.port);

    await(
        () -> {
          a.channels.send("b", toActor("foreign"));
          a.channels.send("b", Role.ACCEPTOR, accept(1, 1));
          return b.refusals.contains("a and b do not belong to the same cluster");
        });

    assertThat(b.slots()).isEmpty();
    assertThat(b.probes).isEmpty();
  }

  @Test
  void aNodeWithoutAClusterRefusesAChannelWithoutAWarning() throws IOException {
    TestPeer a = peer("a");
    TestPeer b = peer("b");
    b.cluster = "";

    try (Socket socket = b.call(a.channels.hello("b").toBytes())) {
      assertThat(TestPeer.refusal(socket)).isNotEmpty();
    }
    assertThat(b.refusals).isEmpty();
  }

  @Test
  void aPeerWithoutACommonProtocolVersionIsRefusedWithBothRanges() throws IOException {
    TestPeer b = peer("b");
    for (ProtocolRange range : List.of(new ProtocolRange(8, 9), new ProtocolRange(100, 101))) {
      try (Socket socket = b.call(range.write(new ByteWriter().oneByte(Frame.HELLO)).toBytes())) {
        assertThat(TestPeer.refusal(socket))
            .contains(
                "the caller speaks %s of the peer protocol, and the receiver %s. "
                    .formatted(range, ProtocolRange.SUPPORTED));
      }
    }
  }

  @Test
  void aLaterReleaseWithALongerHelloIsWelcomedWithTheHighestCommonVersion() throws IOException {
    TestPeer b = peer("b");
    ByteWriter hello = new ProtocolRange(1, 100).write(new ByteWriter().oneByte(Frame.HELLO));
    hello.string("fingerprint").string("a").string("b").varint(1).string(b.cluster);

    try (Socket socket = b.call(hello.string("a later field").toBytes())) {
      assertThat(TestPeer.frame(socket, Frame.WELCOME).oneByte())
          .isEqualTo(ProtocolRange.SUPPORTED.highest());
      TestPeer.send(socket, Frame.of(99, "a later kind of frame"));
      TestPeer.send(socket, new byte[] {Frame.MESSAGE, 0, 99});
      TestPeer.send(
          socket,
          new ByteWriter().oneByte(Frame.ACTOR_MESSAGE).string("probe").string("").toBytes());
      await(() -> b.probes.contains("probe"));
    }
  }

  @Test
  void withTlsOnlyNodesOfTheSameCaConnect(@TempDir Path directory) throws IOException {
    Certificates lab = Certificates.make(directory.resolve("lab"), "a=" + HOST, "b=" + HOST);
    Certificates other = Certificates.make(directory.resolve("other"), "b=" + HOST);
    TestPeer a = peer("a", Optional.of(tls(lab, "a")));
    TestPeer foreign = peer("b", Optional.of(tls(other, "b")));
    TestPeer plain = peer("b");
    foreign.connectTo("a", a.port);
    plain.connectTo("a", a.port);

    TestPeer b = peer("b", Optional.of(tls(lab, "b")));
    b.connectTo("a", a.port);
    await(() -> b.reaches(a));
    assertThat(foreign.reaches(a)).isFalse();
    assertThat(plain.reaches(a)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "other, subjectAltName=IP:127.0.0.1, PKIX path",
    "lab,   subjectAltName=IP:10.0.0.9,  add that host to the certificate",
    "lab,   subjectAltName=IP:127.0.0.1, synod.security.tls.peers = ca"
  })
  void theLogSaysWhyAPeersCertificateIsRefused(
      String issuer, String extensions, String reason, @TempDir Path directory) throws IOException {
    Certificates lab = Certificates.make(directory.resolve("lab"), "a=" + HOST);
    Certificates issued = Certificates.make(directory.resolve(issuer), "c=" + HOST);
    issued.issue("b", "ed25519", extensions);
    TestPeer b = peer("b", Optional.of(tls(issued, "b")));
    TestPeer a = peer("a", Optional.of(tls(lab, "a")));

    awaitWarning(a, b, line -> line.contains(HOST + ":" + b.port) && line.contains(reason));
  }

  @Test
  void theLogDoesNotQuoteAPeerWithoutTls(@TempDir Path directory) throws IOException {
    TestPeer b = peer("b", Optional.of(tls(Certificates.make(directory, "b=" + HOST), "b")));

    awaitWarning(peer("a"), b, line -> line.endsWith("failed: the other side does not use TLS"));
  }

  /** Lets a connect to b, and waits until either of them logs the expected line. */
  private static void awaitWarning(TestPeer a, TestPeer b, Predicate<String> expected) {
    ListAppender<ILoggingEvent> written = new ListAppender<>();
    written.list = new CopyOnWriteArrayList<>();
    written.start();
    Logger logger = (Logger) LoggerFactory.getLogger(PeerPort.class);
    logger.addAppender(written);
    try {
      a.connectTo("b", b.port);
      await(() -> written.list.stream().map(ILoggingEvent::getFormattedMessage).anyMatch(expected));
    } finally {
      logger.detachAppender(written);
    }
  }

  /** The name's first address refuses connections. */
  @Test
  void everyAddressOfAPeerIsTried(@TempDir Path directory) throws Exception {
    FakeNameServer.run(SeveralAddresses.class, directory);
  }

  static final class SeveralAddresses implements FakeNameServer.Scenario {
    @Override
    public void run(FakeNameServer names, Path directory) throws Exception {
      names.answer("b.test", "127.0.0.2", HOST);
      TestPeer a = new TestPeer("a", Optional.empty());
      TestPeer b = new TestPeer("b", Optional.empty());

      a.channels.connectTo(Map.of("b", new PeerChannels.Peer("b.test", b.port, true)));
      b.reports.publish(new ByteWriter().string("b").toBytes());
      a.reports.contact(List.of(new Address("b.test", b.port)));

      await(() -> a.reaches(b));
      await(() -> a.reported.containsKey(new Address("b.test", b.port)));
    }
  }

  @Test
  void aSilentNameServerBlocksNeitherTheLoopNorOtherPeers(@TempDir Path directory)
      throws Exception {
    FakeNameServer.run(SilentNameServer.class, directory);
  }

  static final class SilentNameServer implements FakeNameServer.Scenario {
    @Override
    public void run(FakeNameServer names, Path directory) throws Exception {
      names.answer("a.test", HOST);
      Certificates lab = Certificates.make(directory.resolve("lab"), "a=" + HOST, "b=" + HOST);
      lab.issue("named", "ED25519", "subjectAltName=DNS:synod-cluster,DNS:a.test");
      TlsSettings strict =
          new TlsSettings(
              new TlsSettings.Identity(lab.certificate("b"), lab.key("b")),
              Optional.empty(),
              lab.ca(),
              Optional.empty(),
              TlsSettings.Peers.CA,
              TlsSettings.AddressCheck.BOTH,
              AllowedNames.ANY,
              false);
      TestPeer b = new TestPeer("b", Optional.of(new Tls(strict)));
      TestPeer named = new TestPeer("a", Optional.of(tls(lab, "named")));
      TestPeer numbered = new TestPeer("a", Optional.of(tls(lab, "a")));
      named.connectTo("b", b.port);
      await(() -> named.reaches(b));
      named.loop.stop();
      names.fallSilent();

      // Only a lookup can show that this certificate is valid for the source of the connection.
      SSLContext context =
          Tls.trusting(
              lab.ca(),
              Optional.of(new TlsSettings.Identity(lab.certificate("named"), lab.key("named"))));
      try (Socket unchecked = context.getSocketFactory().createSocket(HOST, b.port)) {
        unchecked.setSoTimeout(20_000);
        assertThat(unchecked.getInputStream().read()).as("closed by the loop").isNegative();
      }
      numbered.connectTo("b", b.port);
      await(() -> numbered.reaches(b));
    }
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
    TestPeer b = peer("b");
    byte[] stream = recorded();
    int whole = 0;
    for (int cut = 0; cut <= stream.length; cut++) {
      b.received.clear();
      try (Socket socket = new Socket(HOST, b.port)) {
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
    TestPeer a = peer("a");
    TestPeer b = peer("b");
    a.connectTo("b", b.port);
    await(() -> a.reaches(b));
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
    frames.add(new Hello("fingerprint", "a", "b", 1, "cluster").toBytes());
    for (int slot = 1; slot <= 2; slot++) {
      var to = new synod.model.bytes.ByteWriter().oneByte(Frame.MESSAGE);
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
  void trafficIsCountedForEachPeer() throws Exception {
    TestPeer a = peer("a");
    TestPeer b = peer("b");
    a.connectTo("b", b.port);
    await(() -> a.reaches(b));
    PeerTraffic toB = a.channels.traffic().get("b");
    PeerTraffic fromA = b.channels.traffic().get("a");

    a.channels.send("b", Role.ACCEPTOR, accept(1, 100_000));
    await(() -> fromA.receivedBytes() > 100_000 && fromA.receivedBytes() == toB.sentBytes());
    await(() -> toB.roundTrips().getSum() > 0);

    long dropped = toB.droppedMessages();
    b.loop.stop();
    await(() -> !a.reaches(b) && toB.droppedMessages() > dropped);
  }

  @Test
  void unknownClientsAreDisconnectedAndDelayNoPeer() throws Exception {
    TestPeer a = peer("a");
    TestPeer b = peer("b");
    byte[][] openings = {
      {'A', 'K', 'K', 'A', 1, -1, -1, -1, 127},
      "GET / HTTP/1.1\r\n\r\n".getBytes(java.nio.charset.StandardCharsets.US_ASCII),
      {0, 0, 0, 1, Frame.PING},
      {0, 0, 0, 1, Frame.HELLO},
    };
    for (byte[] opening : openings) {
      try (Socket socket = new Socket(HOST, b.port)) {
        socket.getOutputStream().write(opening);
        assertThat(socket.getInputStream().readAllBytes()).isEmpty();
      }
    }
    List<Socket> silent = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      Socket socket = new Socket(HOST, b.port);
      socket.getOutputStream().write(new byte[] {0, 0, 3});
      silent.add(socket);
    }
    a.connectTo("b", b.port);
    await(() -> a.reaches(b));
    for (Socket socket : silent) {
      assertThat(socket.getInputStream().read()).as("is closed").isNegative();
      socket.close();
    }
  }

  @Test
  void aPeerThatStopsReadingLosesMessagesAndIsReconnected() throws IOException {
    TestPeer a = peer("a");
    TestPeer b = peer("b");
    try (Relay relay = new Relay(b.port)) {
      a.connectTo("b", relay.port());
      await(() -> a.reaches(b));
      relay.vanish(b.port);

      // Queuing all of these messages would exhaust the test's heap.
      for (int slot = 1; slot <= 120; slot++) {
        a.channels.send("b", Role.ACCEPTOR, accept(slot, 1 << 20));
      }
      await(() -> relay.connections() > 1 && a.reaches(b));
      assertThat(b.slots()).doesNotHaveDuplicates().hasSizeLessThan(120);
    }
  }

  @Test
  void aNewProcessEndsTheWaitForItsVanishedPredecessor() throws IOException {
    TestPeer a = peer("a");
    TestPeer before = peer("b");
    TestPeer after = peer("b");
    try (Relay relay = new Relay(before.port)) {
      a.connectTo("b", relay.port());
      await(() -> a.reaches(before));

      relay.vanish(after.port);
      after.connectTo("a", a.port);

      await(() -> a.reaches(after));
    }
  }

  @Tag("nightly")
  @Test
  void aSlowConnectionIsKeptWhileItsPingsWaitBehindALargeValue() throws IOException {
    TestPeer a = peer("a");
    TestPeer b = peer("b");
    try (Relay relay = new Relay(b.port)) {
      a.connectTo("b", relay.port());
      await(() -> a.reaches(b));
      relay.throttle(Duration.ofMillis(400));

      a.channels.send("b", Role.ACCEPTOR, accept(1, 1 << 20));

      await(() -> b.slots().contains(1L));
    }
  }

  private static void await(BooleanSupplier condition) {
    boolean holds =
        Poll.until(Duration.ofSeconds(20), Duration.ofMillis(2), condition::getAsBoolean);
    assertThat(holds).as("the condition holds in time").isTrue();
  }
}
