package synod.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigOriginFactory;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.admin.etcd.EtcdOptions;
import synod.cli.etcd.EtcdFlags;
import synod.cli.etcd.FlagNames;
import synod.cli.io.CommandFailedException;
import synod.model.internal.RequestLimits;
import synod.net.Http2Options;
import synod.net.Listener;
import synod.node.config.ConfigProblem;
import synod.node.config.ConfigReader;
import synod.node.config.ConfigurationException;
import synod.node.config.NodeConfig;
import synod.node.security.ClientTls;
import synod.node.security.Expiry;
import synod.node.security.Tls;
import synod.node.security.TlsSettings;
import synod.platform.io.OwnCertificate;
import synod.testsupport.Certificates;

/** Checks that etcd's flags are translated into equivalent Synod settings. */
class EtcdSettingsIT {
  @TempDir private Path directory;

  private static EtcdFlags flags(Map<String, String> environment, String... arguments) {
    return EtcdFlags.read(List.of(arguments), environment);
  }

  private static NodeConfig node(EtcdFlags flags) {
    EtcdSettings settings = new EtcdSettings(flags);
    return ConfigReader.read(settings.prepareStart(), settings.cluster().node());
  }

  @Test
  void withoutFlagsItIsAClusterOfOneAtEtcdsPorts() {
    NodeConfig node = node(flags(Map.of()));
    assertThat(node.self().name()).isEqualTo("default");
    assertThat(node.nodes()).hasSize(1);
    assertThat(node.listening().peerPort()).isEqualTo(2380);
    assertThat(node.dataDirectory()).isEqualTo(Path.of("default.etcd/default").toAbsolutePath());
    assertThat(new EtcdSettings(flags(Map.of())).options().listeners())
        .containsExactly(new Listener(URI.create("http://localhost:2379"), Listener.ALL));
  }

  @Test
  void theDirectoryOfOneNodeIsNotTakenForAnEmptyDataDir() throws IOException {
    Path node = Files.createDirectory(directory.resolve("n1"));
    Files.writeString(node.resolve("identity"), "synod-format=7\n");

    assertThatThrownBy(() -> node(flags(Map.of(), "--name=n1", "--data-dir=" + node)))
        .hasMessageEndingWith("Name its parent, " + directory);
  }

  @Test
  void severalMembersAreNamedByTheirPeerUrls() {
    NodeConfig node =
        node(
            flags(
                Map.of("ETCD_NAME", "b", "ETCD_DATA_DIR", "unused", "ETCD_VER", "no flag"),
                "--data-dir=" + directory,
                "-listen-peer-urls",
                "http://0.0.0.0:2390",
                "--initial-cluster",
                "a=http://10.0.0.1:2380,b=http://10.0.0.2:2390",
                "--initial-cluster-token",
                "my.token",
                "--auth-token-ttl=30",
                "--max-txn-ops=500",
                "--max-request-bytes=2000000",
                "--auto-compaction-retention=1h30m",
                "--quota-backend-bytes=8589934592"));
    assertThat(node.security().userTokenTtl()).hasSeconds(30);
    assertThat(node.clusterName()).isEqualTo("etcd-cluster");
    assertThat(node.quorums().acceptors()).containsExactlyInAnyOrder("a", "b");
    assertThat(node.self().host()).isEqualTo("10.0.0.2");
    assertThat(node.listening().host()).isEqualTo("0.0.0.0");
    assertThat(node.dataDirectory()).isEqualTo(directory.resolve("b"));
    assertThat(node.limits().quotaBytes()).isEqualTo(8L << 30);
    assertThat(node.admission().requests()).isEqualTo(RequestLimits.of(2_000_000, 500));
    assertThat(node.housekeeping().retention())
        .isEqualTo(new NodeConfig.Retention(Duration.ofMinutes(90), 0, false));
    assertThat(node.housekeeping().historyBytes()).isEqualTo(Long.MAX_VALUE);
    assertThat(node.housekeeping().historyRevisions()).isEqualTo(Long.MAX_VALUE);
  }

  @ParameterizedTest
  @CsvSource({"--name=default, 7", "--election-timeout=2500, 10", "--election-timeout=50000, 60"})
  void theRequestTimeoutFollowsTheElectionTimeoutAsInEtcd(String flag, long seconds) {
    assertThat(node(flags(Map.of(), flag)).timing().requestTimeout()).hasSeconds(seconds);
  }

  @Test
  void aMemberWaitsForTheListedMembers() {
    assertThat(node(flags(Map.of())).membership().awaitsListed()).isTrue();
  }

  @Test
  void backupsAreScheduledByFlagsOrVariables() {
    NodeConfig node =
        node(
            flags(
                Map.of("ETCD_BACKUP_INTERVAL", "1h30m"),
                "--data-dir=" + directory.resolve("data"),
                "--backup-dir=" + directory.resolve("backups"),
                "--backup-keep=3"));
    assertThat(node.housekeeping().backups())
        .contains(
            new NodeConfig.Backups(
                directory.resolve("backups/default"), Duration.ofMinutes(90), 3));
  }

  /** As in etcd, configuring a client CA is enough to make client certificates mandatory. */
  @Test
  void theTlsFlagsBecomeSettingsOfTheNode() throws Exception {
    Certificates lab = Certificates.make(directory, "a=127.0.0.1", "--user", "stolen");
    EtcdFlags flags =
        flags(
            Map.of(),
            "--listen-client-urls=https://localhost:2379",
            "--cert-file=" + lab.certificate("a"),
            "--key-file=" + lab.key("a"),
            "--trusted-ca-file=" + lab.ca(),
            "--client-crl-file=" + lab.revoke("stolen"),
            "--tls-max-version=TLS1.2",
            "--cipher-suites=TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305");
    ClientTls tls = node(flags).security().clientTls().orElseThrow();
    assertThat(tls.policy().requiresCertificate()).isTrue();
    assertThat(tls.policy().protocols()).containsExactly("TLSv1.2");
    assertThat(tls.policy().cipherSuites())
        .startsWith("TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");
    assertThat(new EtcdSettings(flags).options().certificatesNameUsers()).isFalse();
    try (InputStream pem = Files.newInputStream(lab.certificate("stolen"))) {
      X509Certificate[] chain = {
        (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(pem)
      };
      assertThatThrownBy(() -> tls.checkClientTrusted(chain, "EC"))
          .hasMessageEndingWith("is revoked");
    }
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      value = {
        "--tls-min-version TLS1.1 | --tls-min-version: \"TLS1.1\" must be TLS1.2 or TLS1.3",
        "--tls-max-version 1.3 | --tls-max-version: ",
        "--tls-min-version TLS1.3 --tls-max-version TLS1.2 | TLS1.3 is above --tls-max-version",
        "--cipher-suites TLS_RSA_WITH_RC4_128_SHA | --cipher-suites: no suite can be used: this JVM doesn't have TLS_RSA_WITH_RC4_128_SHA",
        "--tls-min-version TLS1.3 --cipher-suites TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 | is turned off",
        "--listen-metrics-urls https://a:1 --cert-file none.crt --key-file none.key | --cert-file: none.crt: no such file",
        "--listen-peer-urls https://a:1 --peer-cert-file none.crt --peer-key-file none.key --peer-trusted-ca-file ca | --peer-cert-file: none.crt: no such file",
        "--heartbeat-interval 700 | --heartbeat-interval: 700 ms must be below --election-timeout",
        "--name a/b | --name: \"a/b\" must be",
        "--name a --initial-cluster a=http://h:1,b/c=http://h:2 | --initial-cluster: \"b/c\" must be",
        "--name a --initial-cluster a=http://h:1,b=http://h:1 | --initial-cluster: ",
        "--listen-peer-urls http://localhost:2379 | --listen-",
        "--listen-peer-urls http://0.0.0.0:2379 --initial-advertise-peer-urls http://a:1 | --listen-peer-urls: port 2379",
        "--backup-dir default.etcd/backups | --backup-dir: must be outside",
        "--backup-interval 0 | --backup-interval: ",
        "--backup-keep 0 | --backup-keep: 0 must"
      })
  void aRefusedSettingIsNamedByItsFlag(String arguments, String message) {
    assertThat(refusal(arguments.split(" ")))
        .contains(message)
        .doesNotContain("synod.", "command line");
  }

  private static String refusal(String... arguments) {
    EtcdFlags flags = flags(Map.of(), arguments);
    return new FlagNames(flags)
        .in(catchThrowableOfType(ConfigurationException.class, () -> node(flags)))
        .getMessage();
  }

  @Test
  void aRefusedFileIsNamedByItsOwnFlag() {
    Certificates lab = Certificates.make(directory, "a=127.0.0.1", "b=127.0.0.1");
    assertThat(
            refusal(
                "--listen-client-urls=https://localhost:2379",
                "--cert-file=" + lab.certificate("a"),
                "--key-file=" + lab.key("b")))
        .startsWith("--key-file: " + lab.key("b") + ": is not the key");
  }

  @Test
  void aSettingThatNoFlagGivesKeepsItsName() {
    ConfigOrigin origin = ConfigOriginFactory.newSimple("system properties");
    ConfigProblem problem = new ConfigProblem("synod.limits.heap", _ -> "too small", origin, null);
    assertThat(new FlagNames(flags(Map.of())).in(problem))
        .isEqualTo("synod.limits.heap: too small (system properties)");
  }

  @Test
  void aValueThatLooksLikeASettingStaysAsItWasGiven() {
    assertThat(refusal("--tls-min-version", "synod.listen")).contains("\"synod.listen\" must be");
  }

  @Test
  void cipherSuitesThatCannotBeUsedAreLeftOutWithAWarning() {
    String kept = "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256";
    String dropped = "TLS_RSA_WITH_AES_256_GCM_SHA384";
    EtcdSettings settings =
        new EtcdSettings(
            flags(
                Map.of("ETCD_CIPHER_SUITES", String.join(",", kept, dropped, kept)),
                "--data-dir=" + directory,
                "--auto-tls",
                "--listen-client-urls=https://localhost:2379"));
    List<String> warnings = new ArrayList<>();
    NodeConfig node =
        ConfigReader.read(
            settings.prepareStart(), "default", warning -> warnings.add(warning.message()));

    assertThat(node.security().clientTls().orElseThrow().policy().cipherSuites())
        .filteredOn(suite -> suite.contains("_WITH_"))
        .containsExactly(kept);
    assertThat(warnings).singleElement().asString().contains(dropped).doesNotContain(kept);
  }

  private static EtcdOptions options(String flag) {
    return new EtcdSettings(flags(Map.of(), flag)).options();
  }

  @Test
  void specialValuesMeanWhatTheyMeanInEtcd() {
    assertThat(options("--max-concurrent-streams=0").http2()).isEqualTo(Http2Options.DEFAULT);
    assertThat(options("--grpc-keepalive-interval=-1s").http2().pingInterval()).isZero();
    assertThat(options("--grpc-keepalive-timeout=-1s").http2().pingTimeout()).isZero();
    assertThat(options("--watch-progress-notify-interval=-1s").progressInterval()).hasMinutes(10);
    assertThat(options("--watch-progress-notify-interval=1ns").progressInterval()).hasMillis(100);
    assertThat(options("--listen-client-urls=HTTP://a:1").clientUrls())
        .containsExactly("http://a:1");
    NodeConfig node =
        node(
            flags(
                Map.of(),
                "--max-txn-ops=18446744073709551615",
                "--auth-token-ttl=0",
                "--quota-backend-bytes=-1",
                "--auto-compaction-retention=+1"));
    assertThat(node.admission().requests().maxOperations()).isEqualTo(Integer.MAX_VALUE);
    assertThat(node.security().userTokenTtl()).hasMinutes(5);
    assertThat(node.limits().quotaBytes()).isZero();
    assertThat(node.housekeeping().retention())
        .isEqualTo(new NodeConfig.Retention(Duration.ofHours(1), 0, false));
  }

  @Test
  void aKeyFileThatIsOpenToEveryUserGetsAWarning() throws Exception {
    Certificates lab = Certificates.make(directory, "default=127.0.0.1");
    Path key = lab.key("default");
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
    EtcdFlags flags =
        flags(
            Map.of(),
            "--listen-client-urls=https://127.0.0.1:2379",
            "--cert-file=" + lab.certificate("default"),
            "--key-file=" + key,
            "--listen-peer-urls=https://127.0.0.1:2380",
            "--initial-advertise-peer-urls=https://127.0.0.1:2380",
            "--peer-cert-file=" + lab.certificate("default"),
            "--peer-key-file=" + key,
            "--experimental-peer-skip-client-san-verification",
            "--peer-trusted-ca-file=" + lab.ca());
    assertThat(node(flags).security().tls()).isPresent();
    assertThat(new EtcdSettings(flags).warnings())
        .singleElement()
        .asString()
        .contains("chmod 600 " + key);
  }

  @Test
  void addressesOfPeersAreCheckedAsInEtcd() {
    for (boolean skips : List.of(false, true)) {
      EtcdFlags flags =
          flags(
              Map.of(),
              "--listen-peer-urls=https://a:1",
              "--peer-cert-file=a.crt",
              "--peer-key-file=a.key",
              "--peer-trusted-ca-file=ca.crt",
              "--peer-skip-client-san-verification=" + skips);
      assertThat(
              new EtcdSettings(flags)
                  .prepareStart()
                  .getString("synod.security.tls.check-addresses"))
          .isEqualTo(skips ? "outgoing" : "both");
    }
  }

  @Test
  void aPlainClientUrlBesideCertificatesGetsAWarning() {
    EtcdFlags flags =
        flags(
            Map.of(),
            "--listen-client-urls=https://a:1,http://a:2",
            "--listen-metrics-urls=http://a:3",
            "--client-cert-auth");
    assertThat(new EtcdSettings(flags).warnings())
        .containsExactly("http://a:2 serves clients without TLS and without client certificates");
  }

  @Test
  void thePeerFlagsBecomeSettingsOfTheNode() throws Exception {
    Certificates lab = Certificates.make(directory, "a=127.0.0.1", "b=127.0.0.1");
    EtcdSettings settings =
        new EtcdSettings(
            flags(
                Map.of(),
                "--listen-peer-urls=https://127.0.0.1:2380,https://10.0.0.1:2380",
                "--initial-advertise-peer-urls=https://a.lab:2380",
                "--peer-cert-file=" + lab.certificate("a"),
                "--peer-key-file=" + lab.key("a"),
                "--peer-client-cert-file=" + lab.certificate("b"),
                "--peer-client-key-file=" + lab.key("b"),
                "--peer-cert-allowed-cn=a,b",
                "--peer-trusted-ca-file=" + lab.ca()));
    NodeConfig node = ConfigReader.read(settings.prepareStart(), "default");
    Tls tls = node.security().tls().orElseThrow();
    assertThat(tls.expiries().map(Expiry::file))
        .containsExactly(lab.certificate("a"), lab.ca(), lab.certificate("b"), lab.ca());
    assertThat(tls)
        .extracting("settings.peers", "settings.names.commonNames")
        .containsExactly(TlsSettings.Peers.CA, List.of("a", "b"));
    assertThat(node.listening().host()).isEqualTo("10.0.0.1");
    assertThat(settings.warnings())
        .containsExactly("Of --listen-peer-urls, only https://10.0.0.1:2380 is used.");
  }

  @Test
  void aSelfSignedCertificateIsGeneratedOnce() {
    EtcdFlags flags =
        flags(
            Map.of(),
            "--data-dir=" + directory,
            "--auto-tls",
            "--listen-client-urls=https://[::1]:1");
    OwnCertificate first = node(flags).security().clientTls().orElseThrow().own();
    assertThat(node(flags).security().clientTls().orElseThrow().own()).isEqualTo(first);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      value = {
        "--initial-cluster-state old | must be one of new, existing",
        "--watch-progress-notify-interval 5 | 5 must be like 500ms",
        "--listen-client-urls localhost:2379 | --listen-client-urls: localhost:2379 must be like",
        "--listen-client-urls unix://localhost:2379 | unix://localhost:2379 is a Unix socket",
        "--listen-peer-urls unixs:///run/peer | --listen-peer-urls: unixs:///run/peer is a Unix",
        "--listen-client-urls http://a:1,https://a:1 | a:1 is used twice",
        "--listen-metrics-urls http://localhost:2379 | --listen-metrics-urls: localhost:2379 is used",
        "--initial-cluster a=http://h:1 | lacks this member, --name default: it has a",
        "--listen-client-urls https://a:1 | client URLs with https need --cert-file",
        "--listen-peer-urls https://a:1 | peer URLs with https need --peer-",
        "--heartbeat-interval fast | --heartbeat-interval: fast is not a number",
        "--heartbeat-interval 0 | --heartbeat-interval: 0 must be 1 to",
        "--election-timeout 2000000 | --election-timeout: 2000000 must be 1 to",
        "--max-concurrent-streams -1 | --max-concurrent-streams: -1 must be at least 0",
        "--max-txn-ops -1 | --max-txn-ops: -1 must be at least 0",
        "--auto-compaction-retention -1 | --auto-compaction-retention: -1 must not be negative",
        "--listen-client-urls http://a:65536 | --listen-client-urls: http://a:65536 must be like",
        "--cipher-suites , | --cipher-suites: , lists no name",
      })
  void badInputIsExplained(String arguments, String message) {
    assertThatThrownBy(
            () -> {
              EtcdSettings settings = new EtcdSettings(flags(Map.of(), arguments.split(" ")));
              settings.options();
              settings.prepareStart();
            })
        .isInstanceOf(CommandFailedException.class)
        .hasMessageContaining(message);
  }

  @Test
  void dataOfEtcdIsLeftAlone() throws IOException {
    Files.createDirectories(directory.resolve("member/wal"));
    assertThatThrownBy(() -> node(flags(Map.of(), "--data-dir", directory.toString())))
        .hasMessageContaining("contains the data of etcd");
  }
}
