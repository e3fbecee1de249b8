package synod.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.Main;
import synod.cli.io.CancellableWaits;
import synod.cli.io.Streams;
import synod.client.SynodClient;
import synod.client.config.ClientSettings;
import synod.client.exception.RefusedException;
import synod.membership.Member;
import synod.node.Synod;
import synod.node.TestFacts;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.config.NodeConfig;
import synod.node.config.Ports;
import synod.node.security.Tls;
import synod.server.ClientEndpoint;
import synod.testsupport.Certificates;

/**
 * Tests nodes with TLS and tokens. Only holders of a certificate from the CA can connect as peers.
 * HTTP clients need a token and verify the server's certificate.
 */
@Timeout(120)
class SecureClusterIT {
  private static final int NODES = 4;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir private static Path directory;
  private static Certificates lab;
  private static Certificates strangers;
  private static Path clusterFile;
  private static Path readToken;
  private static Path writeToken;
  private static List<Member> nodes;
  private static final List<Synod> RUNNING = new ArrayList<>();
  private static Synod first;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final StringWriter err = new StringWriter();

  @BeforeAll
  static void start() throws IOException {
    lab =
        Certificates.make(
            directory.resolve("lab"),
            "n1=127.0.0.1",
            "n2=127.0.0.1",
            "old=127.0.0.1",
            "far=10.0.0.9",
            "--user",
            "ann");
    strangers = Certificates.make(directory.resolve("strangers"), "n4=127.0.0.1");
    lab.expire("old");
    readToken = secret("read.token", "read-0123456789abcdef");
    writeToken = secret("write.token", "write-0123456789abcdef");
    secret("tokens", "read read-0123456789abcdef\nwrite write-0123456789abcdef\n");
    clusterFile = Files.writeString(directory.resolve("cluster.conf"), cluster());
    first = start("n1", lab.settings() + "synod.security.tls.check-addresses = both\n");
    nodes = first.api().config().nodes();
    assertThat(first.awaitReady()).isTrue();
  }

  @AfterAll
  static void stop() {
    RUNNING.forEach(Synod::stop);
    RUNNING.forEach(Synod::awaitEnd);
  }

  private static Path secret(String name, String content) throws IOException {
    Path file = directory.resolve(name);
    Files.writeString(file, content);
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
  }

  /**
   * Returns a cluster configuration with a single acceptor, so that the other nodes need not run.
   */
  private static String cluster() {
    StringBuilder text = new StringBuilder("synod.cluster { name = synod, nodes = [\n");
    List<Ports> ports = Ports.free(NODES);
    for (int i = 1; i <= NODES; i++) {
      text.append(
          "{ name = n%d, host = 127.0.0.1, peer-port = %d, client-port = %d, roles = [%s] }\n"
              .formatted(
                  i,
                  ports.get(i - 1).peer(),
                  ports.get(i - 1).client(),
                  i == 1 ? "acceptor, proposer, learner, gateway" : "learner, gateway"));
    }
    return text + "], seed-nodes = [n1]" + " }";
  }

  private static Synod start(String name, String tls) {
    String settings =
        """
        synod.data-directory = "%s"
        synod.limits.low-space-bytes = 0
        # A route through Akka is used only if it answers within two thirds of the election timeout.
        synod.timing { election-timeout-min = 3 s, election-timeout-max = 4 s }
        synod.security.tokens-file = "%s"
        """
            .formatted(directory.resolve("data"), directory.resolve("tokens"));
    Config config =
        ConfigFactory.parseString(tls + settings)
            .withFallback(new ConfigFiles(null, clusterFile, Map.of()).load());
    NodeConfig node = ConfigReader.read(config, name);
    Synod running =
        Synod.start(
            node, ConfigReader.akkaConfig(config, node), () -> List.of(new ClientEndpoint()));
    RUNNING.add(running);
    return running;
  }

  // Tests of connections between nodes

  @Test
  void onlyNodesWithACertificateFromTheCaJoin() {
    Synod plain = start("n3", "");
    Synod stranger = start("n4", strangers.settings());
    Synod friend = start("n2", lab.settings());

    assertThat(friend.awaitReady()).isTrue();
    // The unauthorized nodes were started before n2, so they have had more time to connect.
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!first.api().monitor().routes().get("n2").usesAkka()) {
      assertThat(System.nanoTime())
          .as("n1 reaches n2 through Akka: %s", first.api().monitor().routes().get("n2"))
          .isLessThan(deadline);
      CancellableWaits.pause(Duration.ofMillis(20));
    }

    assertThat(members(first)).containsExactlyInAnyOrder("n1", "n2");
    for (Synod other : List.of(plain, stranger)) {
      assertThat(other.api().monitor().summary().ready()).isFalse();
      assertThat(members(other)).doesNotContain("n1", "n2");
    }
  }

  private static Set<String> members(Synod node) {
    return node.api().monitor().reachability().up();
  }

  /**
   * Whether a port accepts a TLS connection and keeps it open. The test client trusts every
   * certificate, so only the node can refuse the connection.
   *
   * @param of the source of the client certificate; null to present no certificate
   */
  private static boolean isLetIn(int port, Certificates of, String name, Duration timeout)
      throws Exception {
    KeyManager[] keys = of == null ? null : keys(of, name);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys, new TrustManager[] {new Trusting()}, null);
    try (SSLSocket socket =
        (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port)) {
      socket.setSoTimeout((int) timeout.toMillis());
      socket.startHandshake();
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
      return false;
    } catch (SocketTimeoutException e) {
      return true;
    } catch (SSLException | SocketException e) {
      return false;
    }
  }

  @Test
  void thePeerPortRefusesConnectionsWithoutAValidCertificate() throws Exception {
    int port = nodes.get(0).peerPort();
    assertLetsInOnlyNodes(port);
    assertThat(isLetIn(port, lab, "far", TIMEOUT))
        .as("a certificate for another address")
        .isFalse();
  }

  @Test
  void theAkkaPortRefusesConnectionsWithoutAValidCertificate() throws Exception {
    assertLetsInOnlyNodes(TestFacts.actors(first.api()).system().address().getPort().orElseThrow());
  }

  private static void assertLetsInOnlyNodes(int port) throws Exception {
    assertThat(isLetIn(port, lab, "n2", Duration.ofMillis(500))).isTrue();

    assertThat(isLetIn(port, null, "", TIMEOUT)).isFalse();
    assertThat(isLetIn(port, strangers, "n4", TIMEOUT)).isFalse();
    assertThat(isLetIn(port, lab, "old", TIMEOUT)).isFalse();
    assertThat(isLetIn(port, lab, "ann", TIMEOUT)).as("a user's certificate").isFalse();
  }

  private static KeyManager[] keys(Certificates of, String name)
      throws GeneralSecurityException, IOException {
    String pem = Files.readString(of.key(name)).replaceAll("-----[A-Z ]+-----|\\s", "");
    CertificateFactory x509 = CertificateFactory.getInstance("X.509");
    Certificate certificate =
        x509.generateCertificate(
            new ByteArrayInputStream(Files.readAllBytes(of.certificate(name))));
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setKeyEntry(
        "own",
        KeyFactory.getInstance("EC")
            .generatePrivate(new PKCS8EncodedKeySpec(Base64.getDecoder().decode(pem))),
        new char[0],
        new Certificate[] {certificate});
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, new char[0]);
    return keys.getKeyManagers();
  }

  private static final class Trusting implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }

  // Tests of the Java client

  private static ClientSettings.Builder client() {
    Member node = nodes.get(0);
    return ClientSettings.builder()
        .node(node.name(), node.host(), node.clientPort())
        .requestTimeout(Duration.ofSeconds(2));
  }

  @Test
  void aClientThatTrustsTheCaAndHasATokenIsServed() throws IOException {
    ClientSettings settings =
        client()
            .tls(Tls.trusting(lab.ca()))
            .token("write-0123456789abcdef")
            .requestTimeout(TIMEOUT)
            .build();
    try (SynodClient client = SynodClient.connect(settings)) {
      assertThat(client.put("from", "client").toCompletableFuture().join().isApplied()).isTrue();
      assertThat(client.get("from").toCompletableFuture().join().entry().orElseThrow().value())
          .isEqualTo("client".getBytes(UTF_8));
    }
  }

  @Test
  void otherClientsAreNotServedAndLearnWhy() throws IOException {
    ClientSettings.Builder strange = client().tls(Tls.trusting(strangers.ca()));
    ClientSettings.Builder nobody = client().tls(Tls.trusting(lab.ca()));
    ClientSettings.Builder reader =
        client().tls(Tls.trusting(lab.ca())).token("read-0123456789abcdef");
    refuses(client().build(), "it closed the connection");
    refuses(strange.build(), "not trusted");
    refuses(nobody.build(), "asks for a token");
    refuses(reader.build(), "permission write");
  }

  private static void refuses(ClientSettings settings, String why) {
    try (SynodClient client = SynodClient.connect(settings)) {
      assertThatThrownBy(() -> client.put("from", "nobody").toCompletableFuture().join())
          .isInstanceOf(CompletionException.class)
          .hasCauseInstanceOf(RefusedException.class)
          .hasMessageContaining(why);
    }
  }

  // Tests of the command line

  private int run(String in, String... arguments) {
    return Main.commandLine(
            new Streams(new ByteArrayInputStream(in.getBytes(UTF_8)), out, Streams.Format.RAW))
        .setErr(new PrintWriter(err))
        .execute(arguments);
  }

  private String address(String host) {
    return host + ":" + nodes.get(0).clientPort();
  }

  @Test
  void commandsUseHttpsWithATokenAndVerifyTheCa() {
    String[] nodesAndTrust = {
      "--cluster", clusterFile.toString(), "--node", "n1", "--ca", lab.ca().toString()
    };
    assertThat(run("", with(nodesAndTrust, "put", "k", "v", "--token-file", writeToken.toString())))
        .as(err.toString())
        .isZero();
    assertThat(run("", with(nodesAndTrust, "get", "k", "--token-file", readToken.toString())))
        .isZero();
    assertThat(out.toString(UTF_8)).startsWith("OK, revision ").endsWith("v");

    assertThat(run("", with(nodesAndTrust, "put", "k", "w", "--token-file", readToken.toString())))
        .isEqualTo(1);
    assertThat(err.toString()).contains("permission write");
    assertThat(run("", with(nodesAndTrust, "get", "k"))).isEqualTo(1);
    assertThat(err.toString()).contains("asks for a token");
  }

  private static String[] with(String[] options, String... command) {
    List<String> line = new ArrayList<>(List.of(command));
    line.addAll(List.of(options));
    return line.toArray(String[]::new);
  }

  @Test
  void aServerWithAnotherCaOrNameIsNotTrusted() {
    assertThat(
            run("", "get", "k", "--http", address("127.0.0.1"), "--ca", strangers.ca().toString()))
        .isEqualTo(1);
    assertThat(err.toString()).contains("node 127.0.0.1:", "its certificate is not trusted");
    err.getBuffer().setLength(0);
    assertThat(run("", "get", "k", "--http", address("localhost"), "--ca", lab.ca().toString()))
        .isEqualTo(1);
    assertThat(err.toString()).contains("node localhost:", "its certificate is not trusted");
    err.getBuffer().setLength(0);
    assertThat(run("", "get", "k", "--http", address("127.0.0.1"), "--timeout", "300ms"))
        .isEqualTo(1);
    assertThat(err.toString()).contains("a node with TLS needs --ca");
  }

  @Test
  void theConsoleUsesATokenOverHttps() {
    String[] nodesAndTrust = {
      "--cluster", clusterFile.toString(), "--node", "n1", "--ca", lab.ca().toString()
    };
    assertThat(
            run(
                "put console 1\nget console\n",
                with(nodesAndTrust, "console", "--token-file", writeToken.toString())))
        .as(err.toString())
        .isZero();
  }
}
