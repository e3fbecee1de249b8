package synod.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assertions.within;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.membership.Member;
import synod.paxos.Quorums;
import synod.paxos.Role;

/**
 * Tests that the default files form a valid configuration, and that all invalid settings are
 * reported together, each in one sentence that names the setting.
 */
class ConfigReaderTest {
  private static final Config SHIPPED = ConfigFiles.DEFAULT.load();

  @Test
  void theShippedFilesDescribeFiveNodesOnThisMachine() {
    NodeConfig n3 = ConfigReader.read(SHIPPED, "n3");

    assertThat(n3.clusterName()).isEqualTo("synod");
    assertThat(n3.self())
        .isEqualTo(new Member("n3", "127.0.0.1", 25523, 8083, Set.of(Role.values())));
    assertThat(n3.nodes()).hasSize(5).contains(n3.self());
    assertThat(n3.quorums().acceptors()).containsExactly("n1", "n2", "n3", "n4", "n5");
    assertThat(n3.quorums().phase1()).isEqualTo(3);
    assertThat(n3.quorums().phase2()).isEqualTo(3);
    assertThat(n3.seedNodes()).containsExactly("n1", "n2");
    assertThat(n3.dataDirectory()).isEqualTo(Path.of("data", "n3").toAbsolutePath());
    assertThat(n3.timing().heartbeatInterval()).isEqualTo(Duration.ofMillis(100));
    assertThat(n3.timing().requestTimeoutMax()).isEqualTo(Duration.ofSeconds(60));
    assertThat(n3.limits())
        .isEqualTo(
            new NodeConfig.Limits(
                512 << 10, 10_000, 128 << 10, 128L << 20, 0, 64 << 20, 128 << 20));
    assertThat(n3.chaos().roles()).isEmpty();
  }

  @Test
  void onlyANodeThatStartsJudgesTheSettingsByTheHeapOfItsJvm() {
    Config large = with("synod.limits { heap = 1 TiB, max-request-bytes = 32 MiB }");

    NodeConfig.Admission admission = ConfigReader.read(large, "n1").admission();

    assertThat(admission.requests().maxBytes()).isEqualTo(32 << 20);
    assertThatThrownBy(admission::requireHeap).hasMessageContaining("more than the JVM's heap");
    NodeConfig.Admission small =
        new NodeConfig.Admission(64 << 20, admission.descriptors(), admission.requests());
    assertThatThrownBy(small::requireHeap).hasMessageContainingAll("do not fit", "-Xmx");
  }

  @Test
  void anEmbeddedReplicaTakesAQuarterOfTheHeapUnlessItsSettingsSayOtherwise() {
    long whole = HeapBudget.heapOfJvm();
    Config auto = with("synod.limits.heap = auto");

    Config unset = ConfigFiles.embedded(auto.withoutPath(ConfigReader.HEAP));

    assertThat(ConfigReader.read(unset, "n1").admission().heap())
        .isCloseTo(Math.max(whole / 4, HeapBudget.MINIMUM_HEAP), within(100L));
    assertThat(ConfigReader.read(ConfigFiles.embedded(auto), "n1").admission().heap())
        .isEqualTo(whole);
    for (String share : List.of("0%", "101%", "2.5%", "%")) {
      assertThatThrownBy(() -> ConfigReader.read(with("synod.limits.heap = " + share), "n1"))
          .hasMessageContaining("must be a percentage from 1% to 100%");
    }
  }

  @Test
  void requestsMustFitAHeapThatTheSettingsState() {
    Config small = with("synod.limits { heap = 64 MiB, max-request-bytes = 2 MiB }");

    assertThatThrownBy(() -> ConfigReader.read(small, "n1"))
        .hasMessageContaining("raise synod.limits.heap to 256 MiB");
  }

  @Test
  void theChaosSeedIsDrawnUnlessItIsSetForAllNodesOrForThisNode() {
    Config perNode = with("synod.chaos.seed.n1 = 7, synod.chaos.seed.n2 = 8");

    assertThat(seeds(SHIPPED, "n1")).hasSizeGreaterThan(1);
    assertThat(seeds(with("synod.chaos.seed = 5"), "n1")).containsExactly(5L);
    assertThat(seeds(perNode, "n1")).containsExactly(7L);
    assertThat(seeds(perNode, "n2")).containsExactly(8L);
    assertThat(seeds(perNode, "n3")).hasSizeGreaterThan(1);
  }

  /** Returns the distinct chaos seeds of three starts of a node. */
  private static List<Long> seeds(Config config, String node) {
    return Stream.generate(() -> ConfigReader.read(config, node).chaos().seed())
        .limit(3)
        .distinct()
        .toList();
  }

  @Test
  void everyNodeOfTheShippedFilesIsConfigured() {
    assertThat(List.of("n1", "n2", "n3", "n4", "n5"))
        .allSatisfy(
            name -> assertThat(ConfigReader.read(SHIPPED, name).self().name()).isEqualTo(name));
  }

  @Test
  void theActorSystemGetsItsAddressRolesAndFingerprintFromTheCluster() {
    NodeConfig n2 = ConfigReader.read(SHIPPED, "n2");
    Config akka = ConfigReader.akkaConfig(SHIPPED, n2);

    assertThat(akka.getString("akka.actor.provider")).isEqualTo("cluster");
    assertThat(akka.getString("akka.remote.artery.canonical.hostname")).isEqualTo("127.0.0.1");
    assertThat(akka.getInt("akka.remote.artery.canonical.port")).isEqualTo(25622);

    assertThat(akka.getStringList("akka.cluster.roles"))
        .containsExactly("acceptor", "gateway", "learner", "proposer");
    assertThat(akka.getString("synod.cluster.fingerprint")).isEqualTo(n2.fingerprint());
  }

  @ParameterizedTest
  @ValueSource(strings = {"::1", "[::1]"})
  void anIpv6AddressIsTheSameHostWithAndWithoutBrackets(String host) {
    String nodes =
        """
        synod.cluster.seed-nodes = [n1]
        synod.cluster.nodes = [ { name = n1, host = "%s", peer-port = 1, client-port = 2,
          roles = [acceptor, proposer, learner, gateway] } ]
        """;
    Config config = with(nodes.formatted(host));
    NodeConfig n1 = ConfigReader.read(config, "n1");
    Config akka = ConfigReader.akkaConfig(config, n1);

    assertThat(n1.self().host()).isEqualTo("::1");
    assertThat(n1.self().url(false)).isEqualTo("http://[::1]:2");
    assertThat(akka.getString("akka.remote.artery.canonical.hostname")).isEqualTo("[::1]");
    assertThat(akka.getInt("akka.remote.artery.canonical.port")).as("any free port").isZero();
  }

  @Test
  void theBindAddressMayDifferFromTheAdvertisedAddress() {
    Config config =
        with("synod.listen { host = 127.0.0.9, peer-port = 7, akka-port = 6, client-port = 8 }");
    NodeConfig n1 = ConfigReader.read(config, "n1");
    Config artery = ConfigReader.akkaConfig(config, n1).getConfig("akka.remote.artery");

    assertThat(n1.self().host()).isEqualTo("127.0.0.1");
    assertThat(n1.listening()).isEqualTo(new Member("n1", "127.0.0.9", 7, 8, n1.self().roles()));
    assertThat(artery.getString("canonical.hostname")).isEqualTo("127.0.0.1");
    assertThat(artery.getInt("canonical.port")).isEqualTo(25621);
    assertThat(artery.getInt("bind.port")).isEqualTo(6);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        // The cluster
        "synod.cluster.name = a b | synod.cluster.name: `a b` must be",
        "synod.cluster.seed-nodes = [n1, n1] | synod.cluster.seed-nodes: names n1 twice",
        "synod.cluster.seed-nodes = 7 | synod.cluster.seed-nodes: 7 is not a list",
        "synod.cluster.seed-nodes = [n9] | synod.cluster.seed-nodes: n9 is not a node: the nodes are n1, n2",
        "synod.cluster.seed-nodes = [] | synod.cluster.seed-nodes: is empty",
        "synod.cluster.quorum.phase1 = 2 | synod.cluster.quorum: quorums of 2 (phase 1) and 3 (phase 2) of 5",
        "synod.cluster.quorum.phase2 = 6 | synod.cluster.quorum: quorum sizes must lie between 1 and 5",
        "synod.cluster.quorum.phase2 = 0 | synod.cluster.quorum: quorum sizes must lie between 1 and 5",
        "synod.cluster.quorum.phase2 = most | synod.cluster.quorum.phase2: `most` must be `majority` or a number",
        "synod.cluster.nodes = [] | synod.cluster.nodes: is empty",
        "synod.cluster.nodes = n1 | synod.cluster.nodes: `n1` is not a list of { ... }",
        "synod.cluster.allowed = [n6] | synod.cluster.allowed: n6 must be like NAME@HOST:PORT",
        // Timing
        "synod.timing.heartbeat-interval = 600 ms | synod.timing.heartbeat-interval: 600 ms must be below",
        "synod.timing.election-timeout-min = 800 ms | synod.timing.election-timeout-min: 800 ms must be below",
        "synod.timing.request-timeout = 61 s | synod.timing.request-timeout: 61000 ms must not exceed",
        "synod.timing.retransmit-interval = 0 | synod.timing.retransmit-interval: 0 must lie between",
        "synod.timing.retransmit-interval = -5 ms | synod.timing.retransmit-interval: `-5 ms` must lie between",
        "synod.timing.retransmit-interval = 5 apples | synod.timing.retransmit-interval: `5 apples` is not a time",
        "synod.timing.retransmit-interval = null | synod.timing.retransmit-interval: is missing",
        "synod.timing = 5 | synod.timing.heartbeat-interval: this is not a time",
        // The limits
        "synod.limits.max-txn-ops = 0 | synod.limits.max-txn-ops: 0 must lie between 1 and",
        "synod.limits.max-txn-ops = 1.5.2 | synod.limits.max-txn-ops: `1.5.2` is not a whole number",
        "synod.limits.max-batch-bytes = 0 | synod.limits.max-batch-bytes: 0 must lie between",
        "synod.limits.max-batch-bytes = -1 KiB | synod.limits.max-batch-bytes: `-1 KiB` is not a size",
        "synod.limits.max-requests-in-flight = -1 | synod.limits.max-requests-in-flight: -1 must lie",
        "synod.limits.low-space-bytes = -1 | synod.limits.low-space-bytes: -1 is not a size",
        "synod.storage.quota = 5 KiB | synod.storage.quota: `5 KiB` must lie between 1048576 and",
        "synod.storage.quota = much | synod.storage.quota: `much` is not a size",
        "synod.storage.quota = null | synod.storage.quota: is missing: must be a size, as in 2 GiB, or off",
        // Chaos
        "synod.chaos.roles = [voter] | synod.chaos.roles: voter is not a role: the roles are acceptor, proposer",
        "synod.chaos.downtime-min = 4 s | synod.chaos.downtime-min: 4000 ms must not exceed",
        "synod.chaos.mean-time-between-failures = -1 s | synod.chaos.mean-time-between-failures: `-1 s` must",
        "synod.chaos.seed.n2 = x | synod.chaos.seed.n2: `x` is not a whole number",
        "synod.chaos.seed = x | synod.chaos.seed: `x` is not a whole number",
        // Security
        "synod.chaos.http = maybe | synod.chaos.http: `maybe` is not on or off",
        "synod.security.tokens-file = nowhere | synod.security.tokens-file: nowhere: no such file",
        "synod.security.allow-insecure = perhaps | synod.security.allow-insecure: `perhaps` is not on or off",
        "synod.security.tls.key = k | synod.security.tls: needs all of certificate, key and ca",
        "synod.security.tls { certificate = `{node}.crt`, key = k, ca = c } | synod.security.tls: n1.crt: no such file",
        // Listening addresses
        "synod.listen.host = `a b` | synod.listen.host: `a b` must be a host",
        "synod.listen.client-port = 25521 | synod.listen: port 25521 is for both other nodes and clients",
        "synod.transport = udp | synod.transport: ",
        // Unknown settings
        "synod.timing.hearbeat-interval = 5 ms | synod.timing.hearbeat-interval: unknown setting; did you mean synod.timing.heartbeat-interval?",
        "synod.nonsense.deep = 5 | synod.nonsense.deep: unknown setting",
        "synod.data-directory = `` | synod.data-directory:",
      })
  void invalidSettingsAreRefusedByName(String setting, String problem) {
    String quoted = problem.replace('`', '"');
    assertThat(problems(setting.replace('`', '"')))
        .anySatisfy(found -> assertThat(found).startsWith(quoted).doesNotContain("\n"));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      value = {
        "name = n1 | synod.cluster.nodes[1].name: two nodes are named n1",
        "name = a/b | synod.cluster.nodes[1].name: \"a/b\" must be",
        "peer-port = 25521 | synod.cluster.nodes[1].peer-port: n1 and n2 both use 127.0.0.1:25521",
        "akka-port = 8081 | synod.cluster.nodes[1].akka-port: n1 uses port 8081 already",
        "peer-port = 8082 | synod.cluster.nodes[1].client-port: n2 uses port 8082 for both its peers and its clients",
        "client-port = -1 | synod.cluster.nodes[1].client-port: -1 must lie between 0 and 65535",
        "client-port = 65536 | synod.cluster.nodes[1].client-port: 65536 must lie between 0 and 65535",
        "host = \"\" | synod.cluster.nodes[1].host: \"\" must be a host",
        "host = \"10.0.0.1:80\" | synod.cluster.nodes[1].host: \"10.0.0.1:80\" must be a host",
        "host = \"::g\" | synod.cluster.nodes[1].host: \"::g\" must be a host",
        "host = my_host | synod.cluster.nodes[1].host: \"my_host\" must be a host",
        "host = null | synod.cluster.nodes[1].host: is missing",
        "roles = [] | synod.cluster.nodes[1].roles: n2 has the roles [], but",
        "roles = [chairman] | synod.cluster.nodes[1].roles: chairman is not a role",
        "roles = [acceptor, proposer] | synod.cluster.nodes[1].roles: n2 has the roles [acceptor, proposer], but",
        "roles = [acceptor, gateway] | synod.cluster.nodes[1].roles: n2 has the roles [acceptor, gateway], but",
        "per-port = 1 | synod.cluster.nodes[1].per-port: unknown setting; did you mean",
      })
  void aNodeWithInvalidSettingsIsRefusedByName(String setting, String problem) {
    String nodes =
        """
        synod.cluster.nodes = [
          { name = n1, host = 127.0.0.1, peer-port = 25521, client-port = 8081
            roles = [acceptor, proposer, learner, gateway] }
          { name = n2, host = 127.0.0.1, peer-port = 25522, client-port = 8082
            roles = [acceptor, proposer, learner, gateway], %s }
        ]
        """;
    assertThat(problems(nodes.formatted(setting)))
        .anySatisfy(found -> assertThat(found).startsWith(problem));
  }

  @Test
  void namesAndHostsAreACompleteClusterFile(@TempDir Path directory) throws IOException {
    NodeConfig n3 = readFile(directory, "lab1", "lab2", "lab3");

    assertThat(n3.clusterName()).isEqualTo("synod");
    assertThat(n3.self()).isEqualTo(new Member("n3", "lab3", 2380, 2379, Set.of(Role.values())));
    assertThat(n3.quorums()).isEqualTo(Quorums.majority(List.of("n1", "n2", "n3")));
    assertThat(n3.seedNodes()).containsExactly("n1", "n2", "n3");
  }

  @Test
  void twoNodesOnOneHostGetOneErrorThatAsksForPorts(@TempDir Path directory) {
    ConfigurationException refused =
        catchThrowableOfType(
            ConfigurationException.class, () -> readFile(directory, "lab1", "lab2", "lab1"));

    assertThat(refused.problems())
        .singleElement()
        .asString()
        .contains("n1 and n3 both use lab1:2380", "needs its own peer-port and client-port")
        .endsWith("lab.conf: 4)");
  }

  @Test
  void aConfigurationFileThatListsNodesGetsNoSeedNodesOfTheDefaults(@TempDir Path directory)
      throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("own.conf"),
            "synod.cluster.nodes = [{ name = a, host = localhost }]");

    assertThat(ConfigReader.read(new ConfigFiles(file, null, Map.of()).load(), "a").seedNodes())
        .containsExactly("a");
  }

  @Test
  void aMissingHostIsOneError() {
    assertThat(problems("synod.cluster { seed-nodes = [n1], nodes = [{ name = n1 }] }"))
        .singleElement()
        .asString()
        .startsWith("synod.cluster.nodes[0].host: is missing");
  }

  /** Reads the configuration of n3 from a cluster file that has only names and hosts. */
  private static NodeConfig readFile(Path directory, String... hosts) throws IOException {
    StringBuilder text = new StringBuilder("synod.cluster.nodes = [\n");
    for (int i = 0; i < hosts.length; i++) {
      text.append("{ name = n%d, host = %s }\n".formatted(i + 1, hosts[i]));
    }
    Path file = Files.writeString(directory.resolve("lab.conf"), text + "]");
    Map<String, String> insecure = Map.of("synod.security.allow-insecure", "on");
    return ConfigReader.read(new ConfigFiles(null, file, insecure).load(), "n3");
  }

  @Test
  void aClusterWithoutAProposerIsRefused() {
    assertThat(
            problems(
                """
                synod.security.allow-insecure = on
                synod.cluster.seed-nodes = [n1]
                synod.cluster.nodes = [
                  { name = n1, host = h, peer-port = 1, client-port = 2, roles = [acceptor, learner, gateway] }
                ]
                """))
        .satisfiesExactly(problem -> assertThat(problem).contains("no node has the role proposer"));
  }

  @Test
  void anUnknownNodeNameListsTheKnownNodes() {
    ConfigurationException refused =
        catchThrowableOfType(ConfigurationException.class, () -> ConfigReader.read(SHIPPED, "n7"));

    assertThat(refused.problems())
        .singleElement()
        .asString()
        .startsWith("synod.cluster.nodes: no node is named n7: the nodes are n1, n2, n3, n4, n5");
  }

  @Test
  void everyProblemIsReportedAtOnceWithItsPlace() {
    List<String> problems =
        problems(
            """
            synod.timing.heartbeat-interval = soon
            synod.limits.max-txn-ops = 0
            synod.cluster.seed-nodes = [n1, n9]
            """);

    assertThat(problems)
        .anySatisfy(problem -> assertThat(problem).contains("heartbeat").endsWith("(test: 1)"))
        .anySatisfy(problem -> assertThat(problem).contains("max-txn-ops").endsWith("(test: 2)"))
        .anySatisfy(problem -> assertThat(problem).contains("n9").endsWith("(test: 3)"));
  }

  @Test
  void anAcceptorNeedsALearnerAndAGateway() {
    assertThat(problems(two("h", 1, "[acceptor]")))
        .singleElement()
        .asString()
        .startsWith("synod.cluster.nodes[1].roles: n2 has the roles [acceptor], but a member is");
  }

  @Test
  void aProblemOfANodeNamesTheLineOfThatNode() {
    assertThat(problems(two("other", 11, "[acceptor, learner, gateway]")))
        .singleElement()
        .asString()
        .startsWith("synod.cluster.nodes[1].peer-port: n1 and n2 both use other:11")
        .endsWith("(test: 4)");
  }

  @Test
  void rolesMayBeSpreadOverNodes() {
    NodeConfig copy =
        ConfigReader.read(
            with(
                """
                synod.security.allow-insecure = on
                synod.cluster.seed-nodes = [a, p]
                synod.cluster.nodes = [
                  { name = a, host = h, peer-port = 1, client-port = 2, roles = [acceptor, learner, gateway] }
                  { name = p, host = h, peer-port = 3, client-port = 4, roles = [acceptor, proposer, learner, gateway] }
                  { name = l, host = h, peer-port = 5, client-port = 6, roles = [learner] }
                ]
                """),
            "l");

    assertThat(copy.self().roles()).containsExactly(Role.LEARNER);
    assertThat(copy.nodes())
        .extracting(Member::kind)
        .containsExactly(Member.Kind.VOTER, Member.Kind.VOTER, Member.Kind.REPLICA);
    assertThat(copy.quorums().phase2()).isEqualTo(2);
  }

  @Test
  void quorumsMayDifferAsLongAsTheyIntersect() {
    NodeConfig n1 =
        ConfigReader.read(with("synod.cluster.quorum { phase1 = 4, phase2 = 2 }"), "n1");

    assertThat(n1.quorums().phase1()).isEqualTo(4);
    assertThat(n1.quorums().phase2()).isEqualTo(2);
  }

  @Test
  void theFingerprintCoversWhatNodesMustAgreeOnAndNothingElse() {
    String fingerprint = fingerprint("");

    assertThat(fingerprint).matches("[0-9a-f]{16}");
    assertThat(fingerprint("synod.cluster.seed-nodes = [n5, n4, n3, n2, n1]"))
        .isEqualTo(fingerprint);
    assertThat(fingerprint("synod.timing.request-timeout = 1 s")).isEqualTo(fingerprint);
    assertThat(fingerprint("synod.cluster.name = other")).isNotEqualTo(fingerprint);
    assertThat(fingerprint("synod.cluster.quorum.phase1 = 4")).isEqualTo(fingerprint);
    assertThat(fingerprint(two("h", 1, "[acceptor, learner, gateway]"))).isEqualTo(fingerprint);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "localhost       |           | true",
        "127.0.0.2       |           | true",
        "::1             |           | true",
        "127.0.0.1       | localhost | true",
        "10.1.2.3        |           | false",
        "0.0.0.0         |           | false",
        "127.0.0.1.at.me |           | false",
        "node.lab        |           | false",
        "127.0.0.1       | 0.0.0.0   | false",
        "127.0.0.1       | ::        | false",
        "10.1.2.3        | 127.0.0.1 | false",
        "[::1]           | [::1]     | true",
        "fe80::1         |           | false",
      })
  void aNodeMayRunWithoutTlsAndTokensOnlyOnLoopback(String host, String bindHost, boolean allowed) {
    String settings =
        """
        synod.listen.host = "%s"
        synod.cluster.seed-nodes = [n1]
        synod.cluster.nodes = [ { name = n1, host = "%s", peer-port = 1, client-port = 2,
          roles = [acceptor, proposer, learner, gateway] } ]
        """
            .formatted(bindHost == null ? "" : bindHost, host);

    if (allowed) {
      assertThat(ConfigReader.read(with(settings), "n1").security().tls()).isEmpty();
      return;
    }
    assertThat(problems(settings))
        .singleElement()
        .asString()
        .contains(
            bindHost == null || bindHost.startsWith("127") ? host : bindHost,
            "needs TLS (synod.security.tls) and tokens (synod.security.tokens-file)",
            "synod.security.allow-insecure = on");
    assertThat(
            ConfigReader.read(with(settings + "synod.security.allow-insecure = on"), "n1")
                .self()
                .host())
        .isEqualTo(host);
  }

  @Test
  void anErrorDoesNotPointIntoTheDefaults() {
    assertThat(problems("synod.security.tls.key = k"))
        .singleElement()
        .asString()
        .endsWith("key and ca (test: 1)");
  }

  private static String fingerprint(String settings) {
    return ConfigReader.read(with(settings), "n1").fingerprint();
  }

  private static String two(String host, int port, String rolesOfN2) {
    return """
    synod.security.allow-insecure = on
    synod.cluster.nodes = [
      { name = n1, host = %s, peer-port = 11, client-port = 12, roles = [acceptor, proposer, learner, gateway] }
      { name = n2, host = other, peer-port = %d, client-port = 14, roles = %s }
    ]
    """
        .formatted(host, port, rolesOfN2);
  }

  private static Config with(String settings) {
    return ConfigFactory.parseString(
            settings, ConfigParseOptions.defaults().setOriginDescription("test"))
        .withFallback(SHIPPED);
  }

  private static List<String> problems(String settings) {
    return catchThrowableOfType(
            ConfigurationException.class, () -> ConfigReader.read(with(settings), "n1"))
        .problems();
  }
}
