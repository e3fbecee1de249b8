package synod.cli.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.cli.io.Text.utf8;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.CommandFixture;
import synod.cli.FakeNode;
import synod.cli.FakeNode.Reply;

/** Tests which nodes a command asks, and when it asks another. */
class NodeSelectionIT extends CommandFixture {

  @Test
  void aWriteThatANodeRefusesGoesToTheNext() {
    FakeNode refusing = node(Reply.problem(503, "unavailable", ""));
    FakeNode serving = node(APPLIED);
    for (int i = 0; i < 20 && refusing.received.isEmpty(); i++) {
      assertThat(run("delete", "--prefix", "k")).isZero();
    }
    assertThat(refusing.received).isNotEmpty();
    assertThat(serving.received).isNotEmpty();
  }

  @Test
  void aWriteThatANodeMayHaveReceivedIsNotRetried() {
    FakeNode first = node(Reply.broken());
    FakeNode second = node(Reply.broken());
    assertThat(run("delete", "--prefix", "k")).isEqualTo(5);
    assertThat(first.received.size() + second.received.size()).isEqualTo(1);
    assertThat(complaint()).contains("unknown", "may or may not");
  }

  @Test
  void aReadIsRepeatedElsewhere() {
    FakeNode broken = node(Reply.broken());
    FakeNode serving = gatewayWith(utf8("v"));
    for (int i = 0; i < 20 && broken.received.isEmpty(); i++) {
      assertThat(run("get", "k")).isZero();
    }
    assertThat(broken.received).isNotEmpty();
    assertThat(serving.received).isNotEmpty();
  }

  @Test
  void unreachableNodesAreSkippedAndListedIfAllFail() throws IOException {
    FakeNode serving = gateway(STORED);
    String away = closedAddress();
    for (int i = 0; i < 5; i++) {
      assertThat(runAsIs("put", "k", "v", "--http", away + "," + serving.address())).isZero();
    }
    assertThat(runAsIs("put", "k", "v", "--http", away)).isEqualTo(1);
    assertThat(complaint()).contains("no node can be reached", away, "with --http HOST:PORT");
  }

  /** The node may just be slow, as on a busy machine, so the command retries until its timeout. */
  @Test
  void aConnectTimeoutIsRetried() throws Exception {
    List<Socket> others = new ArrayList<>();
    try (ServerSocket full = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      while (connects(full, others)) {
        assertThat(others).as("connections that nobody takes").hasSizeLessThan(100);
      }
      String busy = "127.0.0.1:" + full.getLocalPort();

      assertThat(runAsIs("delete", "--prefix", "k", "--http", busy, "--timeout", "1200ms"))
          .isEqualTo(1);
      assertThat(complaint())
          .contains("not served within 1.2 s", "accepts no connection at http://" + busy);

      // A machine that is off looks the same, and the cluster is not to blame for it.
      assertThat(runAsIs("get", "k", "--http", busy, "--node", busy, "--timeout", "1m")).isOne();
      assertThat(complaint()).contains(busy + " cannot be reached", "Leave out --node");
    } finally {
      for (Socket other : others) {
        other.close();
      }
    }
  }

  @Test
  void aCommandGivesUpAtItsDeadline() {
    FakeNode node = node(Reply.problem(503, "unavailable", ""));
    assertThat(run("delete", "--prefix", "k", "--timeout", "2500ms")).isEqualTo(1);
    assertThat(complaint()).contains("2.5 s", "because of the test");
    assertThat(node.received).hasSizeGreaterThan(1);
  }

  @Test
  void oneNodeCanBeChosenFromAFile() throws IOException {
    FakeNode first = gateway(STORED);
    FakeNode second = gateway(STORED);
    Path file = clusterFile(first, second);
    for (int i = 0; i < 5; i++) {
      assertThat(runAsIs("put", "k", "v", "--cluster", file.toString(), "--node", "n2")).isZero();
    }
    assertThat(first.received).isEmpty();
    assertThat(second.commands()).hasSize(5);
    assertThat(runAsIs("put", "k", "v", "--cluster", file.toString(), "--node", "n9")).isEqualTo(2);
    assertThat(complaint()).contains("n9", "n1, n2");
  }

  @Test
  void aRequestToANodeWithoutAGatewayIsRefused(@TempDir Path files) throws IOException {
    String conf =
        """
        synod.cluster {
          name = synod, seed-nodes = [a], quorum { phase1 = 2, phase2 = 2 }
          nodes = [
            { name = a, host = a, peer-port = 1, client-port = 2 }
            { name = b, host = b, peer-port = 1, client-port = 2 }
            { name = c, host = 127.0.0.1, peer-port = 1, client-port = %s, roles = [learner] }
          ]
        }
        """;
    String port = node(Reply.json(200, "{}")).address().split(":")[1];
    Path file = Files.writeString(files.resolve("cluster.conf"), conf.formatted(port));

    assertThat(runAsIs("get", "key", "--cluster", file.toString(), "--node", "c")).isEqualTo(2);

    assertThat(complaint()).contains("they have no gateway");
  }

  private static boolean connects(ServerSocket to, List<Socket> connected) throws IOException {
    Socket socket = new Socket();
    connected.add(socket);
    try {
      socket.connect(to.getLocalSocketAddress(), 200);
      return true;
    } catch (SocketTimeoutException e) {
      return false;
    }
  }

  private Path clusterFile(FakeNode first, FakeNode second) throws IOException {
    String node =
        "{ name = %s, host = 127.0.0.1, peer-port = %d, client-port = %d, roles = [%s] }\n";
    String roles = "acceptor, proposer, learner, gateway";
    return Files.writeString(
        directory.resolve("cluster.conf"),
        "synod.cluster { name = synod, seed-nodes = [n1]\n"
            + "nodes = [\n"
            + node.formatted("n1", 1, first.port(), roles)
            + node.formatted("n2", 2, second.port(), roles)
            + "] }");
  }
}
