package synod.node.peer.channel;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static synod.node.TestCluster.await;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import synod.membership.Address;
import synod.model.bytes.ByteWriter;

class ReportChannelsIT {
  private final List<TestPeer> running = new ArrayList<>();
  private final List<Socket> sockets = new ArrayList<>();

  @AfterEach
  void stop() throws IOException {
    running.forEach(peer -> peer.loop.stop());
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  /** Starts a node whose report is its name. */
  private TestPeer peer(String name) throws IOException {
    TestPeer peer = new TestPeer(name, Optional.empty());
    running.add(peer);
    peer.reports.publish(report(name));
    return peer;
  }

  private static byte[] report(String text) {
    return new ByteWriter().string(text).toBytes();
  }

  /** Connects under the given address, and waits for the first report. */
  private Socket subscribe(TestPeer peer, Address from) throws IOException {
    Socket socket = peer.call(new ReportSubscription("fingerprint", from, true).toBytes());
    sockets.add(socket);
    TestPeer.read(socket, Frame.REPORT);
    return socket;
  }

  @Test
  void aContactSendsItsLatestReportAndEachLaterOneUntilItEnds() throws IOException {
    TestPeer a = peer("a");
    TestPeer b = peer("b");
    a.reports.contact(List.of(b.address));
    await(() -> "b".equals(a.reported.get(b.address)), "the first report");

    b.reports.publish(report("later"));
    await(() -> "later".equals(a.reported.get(b.address)), "the second report");

    b.loop.stop();
    await(a.reported::isEmpty, "the end is reported");
  }

  /** Only a write reveals that the other machine has restarted and forgotten the connection. */
  @Test
  void aContactWhoseReportIsOverdueIsProbedBeforeItCountsAsSilent() throws IOException {
    TestPeer a = peer("a");
    ReportChannels reports =
        new ReportChannels(a.listener, a.address, "fingerprint", SECONDS.toNanos(4), a);
    try (ServerSocket mute = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      reports.contact(List.of(new Address("127.0.0.1", mute.getLocalPort())));
      try (Socket connection = mute.accept()) {
        DataInputStream frames = new DataInputStream(connection.getInputStream());
        byte[] subscription = frames.readNBytes(frames.readInt());

        assertThat(frames.readNBytes(frames.readInt())).isEqualTo(subscription);
      }
    }
  }

  @Test
  void anUnknownCallerIsCalledBackOnlyWhileItNeedsTheReports() throws IOException {
    TestPeer a = peer("a");
    TestPeer b = peer("b");

    a.reports.contact(List.of(b.address));
    await(() -> "a".equals(b.reported.get(a.address)), "b calls back");
    assertThat(b.callers).containsExactly(a.address);
    assertThat(a.callers).as("a call back is not a call").isEmpty();

    a.reports.contact(List.of());
    await(
        () -> a.reported.isEmpty() && b.reported.isEmpty(),
        "neither connection keeps the other open");
  }

  @Test
  void unknownCallersDisplaceEachOtherButNoContact() throws IOException {
    TestPeer b = peer("b");
    Address contact = new Address("127.0.0.1", 1);
    b.reports.contact(List.of(contact));
    Socket known = subscribe(b, contact);
    List<Socket> unknown = new ArrayList<>();

    for (int i = 0; i <= ReportChannels.MAX_UNKNOWN; i++) {
      unknown.add(subscribe(b, new Address("unknown", 2 + i)));
    }
    b.reports.publish(report("later"));

    assertThat(unknown.get(0).getInputStream().read()).as("the oldest is closed").isNegative();
    assertThat(TestPeer.read(unknown.get(1), Frame.REPORT)).isEqualTo("later");
    assertThat(TestPeer.read(known, Frame.REPORT)).isEqualTo("later");

    for (int i = 0; i < ReportChannels.MAX_PER_CONTACT; i++) {
      subscribe(b, contact);
    }
    assertThat(known.getInputStream().read()).as("a contact has a limit of its own").isNegative();
  }

  @Test
  void aCallerWithAnotherFingerprintIsRefusedAndGetsNoReport() throws IOException {
    TestPeer b = peer("b");

    try (Socket socket =
        b.call(new ReportSubscription("other", new Address("127.0.0.1", 1), false).toBytes())) {
      assertThat(TestPeer.refusal(socket)).contains("fingerprint other", "same cluster name");
    }
    assertThat(b.refusals).hasSize(1);
    assertThat(b.callers).isEmpty();
  }

  @Test
  void aRefusalIsKnownUntilTheRefusingNodeHasGone() throws IOException {
    TestPeer a = peer("a");
    TestPeer b = peer("b");
    ReportChannels other =
        new ReportChannels(a.listener, a.address, "other", Long.MAX_VALUE / 2, a);

    other.contact(List.of(b.address));
    await(() -> other.refusals().containsKey(b.address), "b refuses");
    assertThat(other.refusals().get(b.address)).contains("same cluster name");

    b.loop.stop();
    await(() -> other.refusals().isEmpty(), "the refusal is forgotten");
  }

  @Test
  void aConnectionForReportsCannotBecomeAChannel() throws IOException {
    TestPeer b = peer("b");
    Socket socket = subscribe(b, new Address("127.0.0.1", 1));

    TestPeer.send(socket, new Hello("fingerprint", "a", "b", 1, b.cluster).toBytes());

    assertThat(socket.getInputStream().read()).isNegative();
  }

  @Test
  void aMalformedOrOversizedReportEndsTheConnectionWhichIsOpenedAgain() throws IOException {
    TestPeer a = peer("a");
    TestPeer b = peer("b");
    a.reports.contact(List.of(b.address));

    for (byte[] bad :
        List.of(new byte[] {5}, report("x".repeat(ReportChannels.MAX_REPORT_BYTES)))) {
      b.reports.publish(report("good"));
      await(() -> "good".equals(a.reported.get(b.address)), "a good report");
      b.reports.publish(bad);
      await(a.reported::isEmpty, "the connection ends");
    }
  }
}
