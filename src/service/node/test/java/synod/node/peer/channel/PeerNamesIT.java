package synod.node.peer.channel;

import static synod.node.TestCluster.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.membership.Address;
import synod.model.bytes.ByteWriter;
import synod.testsupport.FakeNameServer;
import synod.testsupport.FakeNameServer.Scenario;

/** Tests the connections to a peer whose name has one good address and many useless ones. */
class PeerNamesIT {
  private static final String NAME = "b.test";

  @ParameterizedTest
  @ValueSource(
      classes = {ReportsKeepTryingTheGoodAddress.class, TheChannelReturnsToTheGoodAddress.class})
  void scenarioHolds(Class<? extends Scenario> scenario, @TempDir Path directory) throws Exception {
    FakeNameServer.run(scenario, directory);
  }

  /** Listens at the good address. Trying all useless addresses takes longer than its timeout. */
  private static ServerSocket listen(FakeNameServer names, List<ServerSocket> mute)
      throws IOException {
    ServerSocket good = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.2"));
    good.setSoTimeout(20_000);
    names.answer(NAME, "127.0.0.2");
    for (int i = 3; i < 20; i++) {
      names.answer(NAME, "127.0.0." + i);
      mute.add(new ServerSocket(good.getLocalPort(), 50, InetAddress.getByName("127.0.0." + i)));
    }
    return good;
  }

  static final class ReportsKeepTryingTheGoodAddress implements Scenario {
    private final List<ServerSocket> mute = new ArrayList<>();

    @Override
    public void run(FakeNameServer names, Path directory) throws Exception {
      ServerSocket good = listen(names, mute);
      TestPeer a = new TestPeer("a", Optional.empty());
      a.reports.contact(List.of(new Address(NAME, good.getLocalPort())));
      report(good, a, "before");

      for (int failures = 0; failures < 3; failures++) {
        good.accept().close();
      }

      report(good, a, "after");
    }

    private static void report(ServerSocket from, TestPeer to, String text) throws IOException {
      try (Socket connection = from.accept()) {
        TestPeer.send(connection, new ByteWriter().oneByte(Frame.REPORT).string(text).toBytes());
        await(() -> to.reported.containsValue(text), "the report arrives");
      }
    }
  }

  static final class TheChannelReturnsToTheGoodAddress implements Scenario {
    private final List<ServerSocket> mute = new ArrayList<>();

    @Override
    public void run(FakeNameServer names, Path directory) throws Exception {
      ServerSocket good = listen(names, mute);
      TestPeer a = new TestPeer("a", Optional.empty());
      a.channels.connectTo(Map.of("b", new PeerChannels.Peer(NAME, good.getLocalPort(), true)));
      try (Socket connection = good.accept()) {
        TestPeer.send(
            connection,
            new ByteWriter().oneByte(Frame.WELCOME).oneByte(1).varint(1).varint(1).toBytes());
        await(() -> a.channels.traffic("b").isConnected, "the channel is up");
      }
      good.accept().close();
      Socket useless = mute.get(0).accept();

      Socket restarted = a.call(new Hello("fingerprint", "b", "a", 2, a.cluster).toBytes());
      TestPeer.frame(restarted, Frame.WELCOME);
      useless.close();

      good.accept().close();
    }
  }
}
