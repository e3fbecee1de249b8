package synod.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.testsupport.Certificates;

/** Tests a node on a machine that maps its own name to a loopback address, as Debian does. */
class LoopbackNameIT {
  private static NodeConfig config(String host, String listenHost) {
    Map<String, String> settings =
        Map.of(
            "synod.cluster.nodes",
            "[{ name = n1, host = %s }, { name = n2, host = lab2 }]".formatted(host),
            "synod.security.allow-insecure",
            "on",
            "synod.listen.host",
            "\"" + listenHost + "\"");
    return ConfigReader.read(new ConfigFiles(null, null, settings).load(), "n1");
  }

  private static NodeConfig start(String host, String listenHost, String addressOfPeer) {
    return Addresses.reachable(
            config(host, listenHost), name -> at(name.equals(host) ? "127.0.1.1" : addressOfPeer))
        .orElseThrow();
  }

  private static Optional<InetAddress> at(String address) {
    return Optional.of(new InetSocketAddress(address, 0).getAddress());
  }

  private static Optional<InetAddress> withoutNameServer(String name) {
    return name.equals("lab2") ? Optional.empty() : at("127.0.1.1");
  }

  @ParameterizedTest
  @CsvSource({"198.51.100.2, 0.0.0.0", "127.0.1.1, lab1"})
  void withoutTlsAndTokensItWaitsUntilItKnowsWhereItsPeersAre(String peer, String listening) {
    AtomicInteger failures = new AtomicInteger(3);

    NodeConfig node =
        Addresses.awaitReachable(
            config("lab1", ""),
            name ->
                name.equals("lab2") && failures.getAndDecrement() <= 0
                    ? at(peer)
                    : withoutNameServer(name));

    assertThat(failures).hasNegativeValue();
    assertThat(node.listening().host()).isEqualTo(listening);
  }

  @Test
  void withTlsAndTokensItListensOnAllAddressesWithoutWaiting(@TempDir Path directory)
      throws IOException {
    Certificates lab = Certificates.make(directory, "n1=lab1");
    Path tokens =
        Files.createFile(
            directory.resolve("tokens"),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    Map<String, String> settings =
        Map.of(
            "synod.cluster.nodes", "[{ name = n1, host = lab1 }, { name = n2, host = lab2 }]",
            "synod.security.tokens-file", tokens.toString(),
            "synod.security.tls.certificate", lab.certificate("n1").toString(),
            "synod.security.tls.key", lab.key("n1").toString(),
            "synod.security.tls.ca", lab.ca().toString());
    NodeConfig secured = ConfigReader.read(new ConfigFiles(null, null, settings).load(), "n1");

    assertThat(Addresses.reachable(secured, LoopbackNameIT::withoutNameServer))
        .map(node -> node.listening().host())
        .contains("0.0.0.0");
  }

  @Test
  void anInterruptEndsTheWait() {
    NodeConfig config = config("lab1", "");
    Thread.currentThread().interrupt();
    try {
      assertThatThrownBy(() -> Addresses.awaitReachable(config, LoopbackNameIT::withoutNameServer))
          .isInstanceOf(StartException.class);
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
  }

  @Test
  void aFailedLookupOfItsOwnNameDecidesNothing() {
    assertThat(Addresses.reachable(config("lab1", ""), name -> Optional.empty())).isEmpty();
  }

  @Test
  void aChosenAddressNeedsNoNameServer() {
    for (NodeConfig chosen : List.of(config("lab1", "127.0.1.1"), config("127.0.1.1", ""))) {
      assertThat(Addresses.reachable(chosen, LoopbackNameIT::withoutNameServer))
          .containsSame(chosen);
    }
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
