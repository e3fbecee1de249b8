package synod.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.Main;
import synod.client.SynodClient;
import synod.client.config.ClientSettings;
import synod.membership.Member;
import synod.node.Synod;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.config.NodeConfig;
import synod.node.config.Ports;
import synod.platform.concurrent.Poll;
import synod.server.ClientEndpoint;
import synod.testsupport.PackagedNodes;

/**
 * Checks that a node's host may be an IPv4 address, an IPv6 address, or a name that is not yet
 * resolvable at startup.
 */
@Timeout(120)
class NodeAddressIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private Path directory;

  @Test
  void nodesAndTheirClientsMeetAtAnIpv6Address() throws Exception {
    assumeTrue(hasIpv6(), "no IPv6 here");
    LocalCluster cluster = create(List.of("::1"), "", NodeLauncher.REAL);
    Synod node = start(cluster, "n1");
    try {
      assertThat(node.awaitReady()).isTrue();
      Member self = node.api().config().self();
      assertThat(cluster.node("n1").status()).isPresent();
      for (String written : List.of("::1", "[::1]")) {
        ClientSettings settings =
            ClientSettings.builder().node("n1", written, self.clientPort()).build();
        try (SynodClient client = SynodClient.connect(settings)) {
          client.put("key", written).toCompletableFuture().get(20, TimeUnit.SECONDS);
        }
      }
    } finally {
      node.stop();
      node.awaitEnd();
    }
  }

  private static boolean hasIpv6() {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName("::1"))) {
      return socket.isBound();
    } catch (IOException e) {
      return false;
    }
  }

  @Test
  void aNodeBindsItsListenAddressAndAdvertisesItsHost() throws Exception {
    String everywhere =
        """
        synod.listen.host = 0.0.0.0
        synod.security.allow-insecure = on
        """;
    LocalCluster cluster = create(List.of("127.0.0.1"), everywhere, NodeLauncher.REAL);
    Synod node = start(cluster, "n1");
    try {
      assertThat(node.awaitReady()).isTrue();
      int port = node.api().config().self().clientPort();
      assertThat(statusOf("http://127.0.0.2:" + port + "/health/ready")).isEqualTo(200);
    } finally {
      node.stop();
      node.awaitEnd();
    }
  }

  /** Simulates a machine that boots before its DNS server, in a locale with non-ASCII digits. */
  @Test
  @Tag("nightly")
  void nodesWaitForNamesThatAreNotKnownYet() throws Exception {
    PackagedNodes.use();
    Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 a.lab\n");
    NodeLauncher launcher =
        new NodeLauncher(
            Main.class.getName(),
            List.of(
                "-Djdk.net.hosts.file=" + hosts,
                "-Dsun.net.inetaddr.negative.ttl=0",
                "-Duser.language=fa",
                "-Duser.region=IR"));
    LocalCluster cluster =
        create(List.of("a.lab", "b.lab"), "synod.security.allow-insecure = on\n", launcher);
    try {
      cluster.nodes().forEach(LocalNode::start);
      await(
          () -> log(cluster, "n2").contains("waiting for its host name b.lab to resolve"), cluster);
      Files.writeString(hosts, "127.0.0.1 a.lab\n127.0.0.1 b.lab\n");
      for (LocalNode node : cluster.nodes()) {
        String ready = "http://127.0.0.1:" + node.config().clientPort() + "/health/ready";
        await(() -> statusOf(ready) == 200, cluster);
      }
    } finally {
      cluster.nodes().forEach(LocalNode::kill);
    }
  }

  private interface Condition {
    boolean holds() throws Exception;
  }

  private static void await(Condition condition, LocalCluster cluster) throws Exception {
    assertThat(Poll.until(TIMEOUT, Duration.ofMillis(50), condition::holds))
        .as(() -> log(cluster, "n1") + "\n" + log(cluster, "n2"))
        .isTrue();
  }

  private static String log(LocalCluster cluster, String node) {
    return String.join("\n", cluster.node(node).logTail(50));
  }

  private static int statusOf(String url) throws InterruptedException {
    try {
      return HttpClient.newHttpClient()
          .send(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.discarding())
          .statusCode();
    } catch (IOException e) {
      return 0;
    }
  }

  private LocalCluster create(List<String> hosts, String settings, NodeLauncher launcher) {
    return LocalCluster.create(
        directory.resolve("c"), hosts, Ports.free(hosts.size()), settings, launcher);
  }

  private static Synod start(LocalCluster cluster, String name) {
    LocalFiles files = new LocalFiles(cluster.directory());
    Config config =
        ConfigFactory.parseString("synod.data-directory = \"" + files.data() + "\"")
            .withFallback(new ConfigFiles(files.settings(), files.cluster(), Map.of()).load());
    NodeConfig node = ConfigReader.read(config, name);
    return Synod.start(
        node, ConfigReader.akkaConfig(config, node), () -> List.of(new ClientEndpoint()));
  }
}
