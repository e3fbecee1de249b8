package synod.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.etcd.EtcdOptions;
import synod.etcd.Listener;
import synod.node.ConfigReader;
import synod.node.NodeConfig;

/** What starts etcd starts a node that does the same. */
class EtcdSettingsTest {
  @TempDir private Path directory;

  private static EtcdFlags flags(Map<String, String> environment, String... arguments) {
    return EtcdFlags.read(List.of(arguments), environment);
  }

  private static NodeConfig node(EtcdFlags flags) {
    EtcdSettings settings = new EtcdSettings(flags);
    return ConfigReader.read(settings.config(), settings.cluster().node());
  }

  @Test
  void withoutFlagsItIsAClusterOfOneAtEtcdsPorts() {
    NodeConfig node = node(flags(Map.of()));
    assertThat(node.self().name()).isEqualTo("default");
    assertThat(node.nodes()).hasSize(1);
    assertThat(node.listening().akkaPort()).isEqualTo(2380);
    assertThat(node.dataDirectory()).isEqualTo(Path.of("default.etcd/default").toAbsolutePath());
    assertThat(new EtcdSettings(flags(Map.of())).options().listeners())
        .containsExactly(new Listener(URI.create("http://localhost:2379"), Listener.ALL));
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
                "--quota-backend-bytes=8589934592"));
    assertThat(node.security().userTokenTtl()).hasSeconds(30);
    assertThat(node.clusterName()).isEqualTo("my-token");
    assertThat(node.quorums().acceptors()).containsExactlyInAnyOrder("a", "b");
    assertThat(node.self().host()).isEqualTo("10.0.0.2");
    assertThat(node.listening().host()).isEqualTo("0.0.0.0");
    assertThat(node.dataDirectory()).isEqualTo(directory.resolve("b"));
    assertThat(node.limits().quotaBytes()).isEqualTo(8L << 30);
  }

  /** As with etcd: whoever gives an authority doesn't expect that strangers may connect. */
  @Test
  void anAuthorityForClientsIsEnoughToAskThemForCertificates() throws IOException {
    String file = Files.writeString(directory.resolve("any.pem"), "").toString();
    EtcdFlags flags =
        flags(
            Map.of(),
            "--listen-client-urls=https://localhost:2379",
            "--cert-file=" + file,
            "--key-file=" + file,
            "--trusted-ca-file=" + file,
            "--cipher-suites=TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305");
    EtcdOptions.ClientTls tls = new EtcdSettings(flags).options().tls().orElseThrow();
    assertThat(tls.authority()).contains(Path.of(file));
    assertThat(tls.nameUsers()).isFalse();
    assertThat(tls.ciphers()).containsExactly("TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");
  }

  @Test
  void ciphersThatJavaLacksAreRefused() throws IOException {
    String file = Files.writeString(directory.resolve("some.pem"), "").toString();
    EtcdFlags flags =
        flags(
            Map.of(),
            "--listen-client-urls=https://localhost:2379",
            "--cert-file=" + file,
            "--key-file=" + file,
            "--cipher-suites=TLS_RSA_WITH_RC4_128_SHA");
    assertThatThrownBy(() -> new EtcdSettings(flags).options())
        .hasMessage("--cipher-suites: this JVM doesn't have TLS_RSA_WITH_RC4_128_SHA");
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
  void aConfigurationFileReplacesAllFlags() throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("etcd.yml"),
            """
            # etcd's sample has such lines.
            name: 'from-file'
            data-dir:
            snapshot-count: 10000
            client-transport-security:
              cert-file: client.crt
              client-cert-auth: false
            peer-transport-security:
              cert-file: peer.crt
            """);
    EtcdFlags flags = flags(Map.of("ETCD_NAME", "x"), "--config-file", file.toString());
    assertThat(flags.text("name")).contains("from-file");
    assertThat(flags.text("data-dir")).isEmpty();
    assertThat(flags.text("cert-file")).contains("client.crt");
    assertThat(flags.text("peer-cert-file")).contains("peer.crt");
    assertThat(flags.isOn("client-cert-auth")).isFalse();
    assertThat(flags.ignored()).containsExactly("--snapshot-count");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      value = {
        "--nmae x | etcd has no flag --nmae",
        "--name | --name needs a value",
        "start | \"start\" is no flag",
        "--auto-tls | --auto-tls isn't supported here",
        "--listen-client-urls localhost:2379 | --listen-client-urls: localhost:2379 must be like",
        "--listen-client-urls http://a:1,https://a:1 | a:1 is used twice",
        "--listen-metrics-urls http://localhost:2379 | --listen-metrics-urls: localhost:2379 is used",
        "--initial-cluster a=http://h:1 | lacks this member, --name default: it has a",
        "--listen-client-urls https://a:1 | client URLs with https need --cert-file",
        "--listen-peer-urls https://a:1 | peer URLs with https need --peer-",
        "--heartbeat-interval fast | --heartbeat-interval: fast is no number",
      })
  void badInputIsExplained(String arguments, String message) {
    assertThatThrownBy(
            () -> {
              EtcdSettings settings = new EtcdSettings(flags(Map.of(), arguments.split(" ")));
              settings.options();
              settings.config();
            })
        .isInstanceOf(CommandFailedException.class)
        .hasMessageContaining(message);
  }

  @Test
  void dataOfEtcdIsLeftAlone() throws IOException {
    Files.createDirectory(directory.resolve("member"));
    assertThatThrownBy(() -> node(flags(Map.of(), "--data-dir", directory.toString())))
        .hasMessageContaining("has data of etcd");
  }
}
