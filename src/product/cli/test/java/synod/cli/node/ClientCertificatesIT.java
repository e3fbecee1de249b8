package synod.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.ActorSystem;
import akka.coordination.lease.javadsl.LeaseProvider;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.cli.Main;
import synod.cli.etcd.EtcdFlags;
import synod.cli.io.Streams;
import synod.client.SynodClient;
import synod.client.config.ClientSettings;
import synod.node.Synod;
import synod.node.config.ConfigReader;
import synod.testsupport.Certificates;

/** Synod's own clients at a member that requires client certificates, as under kubeadm. */
class ClientCertificatesIT {
  @TempDir private static Path directory;
  private static Certificates lab;
  private static EtcdSettings settings;
  private static Synod member;
  private static URI url;

  private final StringWriter err = new StringWriter();

  @BeforeAll
  static void start() {
    lab = Certificates.make(directory.resolve("lab"), "a=127.0.0.1", "--user", "ann");
    settings =
        new EtcdSettings(
            EtcdFlags.read(
                List.of(
                    "--data-dir=" + directory.resolve("data"),
                    "--listen-client-urls=https://127.0.0.1:0",
                    "--listen-peer-urls=http://127.0.0.1:0",
                    "--cert-file=" + lab.certificate("a"),
                    "--key-file=" + lab.key("a"),
                    "--trusted-ca-file=" + lab.ca(),
                    "--client-cert-auth"),
                Map.of()));
    url = URI.create(settings.options().clientUrls().get(0));
    member = EtcdClusterIT.start(settings);
  }

  @AfterAll
  static void stop() {
    member.close();
  }

  private int run(String command) {
    String line = command + " --http " + url + " --ca " + lab.ca();
    return Main.commandLine(
            new Streams(
                new ByteArrayInputStream("".getBytes(UTF_8)),
                new ByteArrayOutputStream(),
                Streams.Format.RAW))
        .setErr(new PrintWriter(err))
        .execute(line.split(" "));
  }

  @ParameterizedTest
  @ValueSource(strings = {"put k v", "status", "member list"})
  void commandsPresentACertificate(String command) {
    assertThat(run(command + " --cert " + lab.certificate("ann") + " --key " + lab.key("ann")))
        .as(err.toString())
        .isZero();
  }

  @Test
  void aCommandWithoutACertificateLearnsWhichOptionsItNeeds() {
    assertThat(run("get k --timeout 1s")).isEqualTo(1);
    assertThat(err.toString()).contains("needs --cert and --key");
    assertThat(run("get k --cert " + lab.certificate("ann"))).isEqualTo(2);
    assertThat(err.toString()).contains("needs all of --cert, --key and --ca");
  }

  @Test
  void theJavaClientPresentsACertificate() {
    ClientSettings.Builder builder = ClientSettings.builder().address(url.getAuthority());
    builder.tls(lab.ca(), lab.certificate("ann"), lab.key("ann"));
    try (SynodClient client =
        SynodClient.connect(builder.requestTimeout(Duration.ofSeconds(30)).build())) {
      assertThat(client.put("java", "v").block().isApplied()).isTrue();
    }
    builder.tls(lab.ca()).requestTimeout(Duration.ofSeconds(1));
    try (SynodClient client = SynodClient.connect(builder.build())) {
      assertThatThrownBy(() -> client.get("java").block()).message().doesNotContain("not trusted");
    }
    assertThatThrownBy(() -> builder.tls(lab.ca(), lab.certificate("ann"), lab.ca()))
        .hasMessageContainingAll(lab.ca().toString(), "openssl pkcs8");
  }

  /** kubeadm writes traditional RSA keys, and cfssl writes traditional EC keys. */
  @ParameterizedTest
  @ValueSource(strings = {"RSA", "EC"})
  void theJavaClientPresentsATraditionalKey(String algorithm) throws Exception {
    String name = algorithm.equals("EC") ? "ann" : "rsa";
    if (name.equals("rsa")) {
      lab.makeWithRsaKey(name);
    }
    Path key = directory.resolve(name + ".pem");
    Certificates.openssl(
        "pkey", "-traditional", "-in", lab.key(name).toString(), "-out", key.toString());
    assertThat(key).content().contains("BEGIN " + algorithm + " PRIVATE KEY");

    ClientSettings.Builder builder = ClientSettings.builder().address(url.getAuthority());
    builder.tls(lab.ca(), lab.certificate(name), key).requestTimeout(Duration.ofSeconds(30));
    try (SynodClient client = SynodClient.connect(builder.build())) {
      assertThat(client.put(name, "v").block().isApplied()).isTrue();
    }
  }

  @Test
  void theJavaClientRefusesTheKeyOfAnotherCertificate() {
    assertThatThrownBy(
            () -> ClientSettings.builder().tls(lab.ca(), lab.certificate("ann"), lab.key("a")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(lab.key("a") + ": is not the key of the certificate");
  }

  @Test
  void localToolsPresentTheConfiguredCertificate() throws Exception {
    Config config =
        ConfigFactory.parseMap(
                Map.of(
                    "synod.security.tools.certificate", lab.certificate("ann").toString(),
                    "synod.security.tools.key", lab.key("ann").toString()))
            .withFallback(settings.prepareStart());
    ConfigReader.read(config, settings.cluster().node());
    HttpClient web =
        HttpClient.newBuilder()
            .sslContext(ConfigReader.localAccess(config).trust().orElseThrow())
            .build();
    HttpRequest status = HttpRequest.newBuilder(url.resolve("/v1/status")).build();
    assertThat(web.send(status, HttpResponse.BodyHandlers.discarding()).statusCode())
        .isEqualTo(200);
  }

  @Test
  void akkasLeasePresentsACertificate() {
    String lease = "akka.coordination.lease.synod";
    Config config =
        ConfigFactory.parseMap(
                Map.of(
                    "nodes", List.of(url.getAuthority()),
                    "ca", lab.ca().toString(),
                    "client-certificate", lab.certificate("ann").toString(),
                    "client-key", lab.key("ann").toString()))
            .atPath(lease)
            .withFallback(ConfigFactory.defaultReference());
    ActorSystem system = ActorSystem.create("application", config);
    try {
      assertThat(LeaseProvider.get(system).getLease("a", lease, "ann").acquire())
          .succeedsWithin(Duration.ofSeconds(30))
          .isEqualTo(true);
    } finally {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().join();
    }
  }
}
