package synod.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a node on a machine that maps its own name to a loopback address, as Debian does. */
class LoopbackNameIT {
  private static NodeConfig start(String host, String listenHost, String addressOfPeer) {
    Map<String, String> settings =
        Map.of(
            "synod.cluster.nodes",
            "[{ name = n1, host = %s }, { name = n2, host = lab2 }]".formatted(host),
            "synod.security.allow-insecure",
            "on",
            "synod.listen.host",
            "\"" + listenHost + "\"");
    return Addresses.reachable(
        ConfigReader.read(new ConfigFiles(null, null, settings).load(), "n1"),
        name ->
            Optional.of(
                new InetSocketAddress(name.equals(host) ? "127.0.1.1" : addressOfPeer, 0)
                    .getAddress()));
  }

  @Test
  void itListensOnAllAddressesIfAnotherMachineMustReachIt() {
    NodeConfig node = start("lab1", "", "198.51.100.2");

    assertThat(node.self().host()).isEqualTo("lab1");
    assertThat(node.listening().host()).isEqualTo("0.0.0.0");
    Config akka = ConfigReader.akkaConfig(ConfigFiles.DEFAULT.load(), node);
    assertThat(
            AkkaSettings.forStart(akka, node, "role").getString("akka.remote.artery.bind.hostname"))
        .isEqualTo("0.0.0.0");
  }

  @Test
  void itKeepsAChosenAddressAndItsOwnIfAllMembersAreOnItsMachine() {
    assertThat(start("lab1", "127.0.0.9", "198.51.100.2").listening().host())
        .isEqualTo("127.0.0.9");
    assertThat(start("lab1", "", "127.0.1.1").listening().host()).isEqualTo("lab1");
  }

  /** Such a node may run without TLS, so it must never listen on other addresses by itself. */
  @ParameterizedTest
  @ValueSource(strings = {"localhost", "127.0.1.1"})
  void aLoopbackAddressIsRefusedIfAnotherMachineMustReachIt(String host) {
    assertThatThrownBy(() -> start(host, "", "198.51.100.2"))
        .isInstanceOf(ConfigurationException.class)
        .hasMessageContainingAll(host, "n2 at lab2", "Set its host");
  }
}
