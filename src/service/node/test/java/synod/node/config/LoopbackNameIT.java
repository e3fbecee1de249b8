package synod.node.config;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests a node on a machine that maps its own name to a loopback address, as Debian does. */
class LoopbackNameIT {
  private static final String NODE =
      "{ name = n%d, host = lab%<d, peer-port = 1, client-port = 2, roles = [acceptor, proposer, learner, gateway] }";

  private static void check(String listenHost, String addressOfPeer) {
    Map<String, String> settings =
        Map.of(
            "synod.cluster.nodes",
            "[" + NODE.formatted(1) + ", " + NODE.formatted(2) + "]",
            "synod.cluster.acceptors",
            "[n1, n2]",
            "synod.security.allow-insecure",
            "on",
            "synod.listen.host",
            "\"" + listenHost + "\"");
    Addresses.requireReachable(
        ConfigReader.read(new ConfigFiles(null, null, settings).load(), "n1"),
        host ->
            Optional.of(
                new InetSocketAddress(host.equals("lab1") ? "127.0.1.1" : addressOfPeer, 0)
                    .getAddress()));
  }

  @Test
  void itIsRefusedIfAnotherMachineMustReachIt() {
    assertThatThrownBy(() -> check("", "198.51.100.2"))
        .isInstanceOf(ConfigurationException.class)
        .hasMessageContainingAll("127.0.1.1", "n2 at lab2", "synod.listen.host = 0.0.0.0");
  }

  @Test
  void itStartsAsAdvisedOrWithAllMembersOnItsMachine() {
    assertThatCode(() -> check("0.0.0.0", "198.51.100.2")).doesNotThrowAnyException();
    assertThatCode(() -> check("", "127.0.1.1")).doesNotThrowAnyException();
  }
}
