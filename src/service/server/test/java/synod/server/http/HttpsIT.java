package synod.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import synod.logging.LogQueue;
import synod.node.config.NodeConfig;
import synod.node.health.Limit;
import synod.node.security.Tls;
import synod.node.security.TlsSettings.Identity;
import synod.server.ServerFixture;
import synod.server.TestCredentials;
import synod.testsupport.Await;
import synod.testsupport.Certificates;

/** TLS on the client ports, including certificate files that change while the server runs. */
class HttpsIT {
  /** BoringSSL lacks the second cipher suite, so a node with this list uses the JDK. */
  private static final String JDK =
      "cipher-suites = [TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384],";

  private static final String BORINGSSL = " ";

  private static final String FLAG_FOR_THE_JDK = "-Dio.netty.handler.ssl.noOpenSsl=true";

  @TempDir private Path directory;

  private final Logger logger = (Logger) LoggerFactory.getLogger("synod.net.ServerTls");
  private final ListAppender<ILoggingEvent> written = new ListAppender<>();

  @BeforeEach
  void listen() {
    LogQueue.SHARED.flush();
    written.start();
    logger.addAppender(written);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(written);
  }

  private static long used(ServerFixture server, Limit limit) {
    return server.monitor.limits().gauges().get(limit).used().getAsLong();
  }

  @ParameterizedTest
  @ValueSource(strings = {BORINGSSL, JDK})
  void aLargeUnfinishedHandshakeCountsWithWhatItsProviderKeeps(String provider) throws Exception {
    Certificates lab = Certificates.make(directory, "n1=127.0.0.1");
    try (ServerFixture server = serve(security(lab, provider));
        Socket socket = server.connect()) {
      socket.getOutputStream().write(hello(Tls.trusting(lab.ca()), 60));

      long least = provider.equals(JDK) ? 600_000 : 70_000;
      Await.until(() -> used(server, Limit.STRANGERS) > least);
      assertThat(socket.getInputStream().read()).isNotNegative();
      assertThat(used(server, Limit.STRANGERS)).isLessThan(2 * least);
    }
  }

  @Test
  void certificatesThatAreAppendedToAChainCountOnceForAllConnections() throws Exception {
    Certificates lab = Certificates.make(directory, "n1=127.0.0.1", "--user", "ann");
    try (ServerFixture server = serve(security(lab, JDK + "require-certificate = on"));
        SSLSocket first = connect(padded(lab, 0), server.port);
        SSLSocket second = connect(padded(lab, 0), server.port)) {
      assertThat(List.of(first, second)).allMatch(HttpsIT::isServed);
      assertThat(used(server, Limit.OPEN)).isBetween(1_000_000L, 2_000_000L);

      try (SSLSocket other = connect(padded(lab, 1), server.port)) {
        assertThat(isServed(other)).isTrue();
        assertThat(used(server, Limit.OPEN)).isGreaterThan(2_000_000L);
      }
    }
  }

  @Test
  void theServerNamesOfAnEstablishedConnectionCount() throws Exception {
    Certificates lab = Certificates.make(directory, "n1=127.0.0.1");
    try (ServerFixture server = serve(security(lab, JDK + "max-version = TLS1.2"));
        SSLSocket socket =
            (SSLSocket)
                Tls.trusting(lab.ca()).getSocketFactory().createSocket("127.0.0.1", server.port)) {
      socket.setSoTimeout(20_000);
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setServerNames(List.of(new SNIServerName(1, new byte[30_000]) {}));
      socket.setSSLParameters(parameters);

      assertThat(isServed(socket)).isTrue();
      assertThat(used(server, Limit.OPEN)).isGreaterThan(75_000);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {BORINGSSL, JDK})
  void newConnectionsGetTheRenewedCertificateAndOldOnesStay(String provider) throws Exception {
    Certificates lab = Certificates.make(directory, "n1=127.0.0.1");
    NodeConfig.Security security = security(lab, provider);
    try (ServerFixture server = serve(security)) {
      SSLContext trusting = Tls.trusting(lab.ca());
      try (SSLSocket first = connect(trusting, server.port)) {
        Certificate before = first.getSession().getPeerCertificates()[0];
        assertThat(first.getSession().getProtocol()).isEqualTo("TLSv1.3");
        assertThat(status(first))
            .contains(
                "\"certificate\":{\"expires\":\"" + security.certificateExpiry().orElseThrow());

        Certificates.certs(directory, "--renew", "n1=127.0.0.1");
        TestCredentials.renew(security);

        // Use a new context, because the old context would resume its TLS session.
        try (SSLSocket second = connect(Tls.trusting(lab.ca()), server.port)) {
          assertThat(second.getSession().getPeerCertificates()[0]).isNotEqualTo(before);
          assertThat(status(second)).startsWith("HTTP/1.1 200 ");
        }
        assertThat(status(first)).startsWith("HTTP/1.1 200 ");
      }
    }
  }

  /** The JDK returns the same object for a certificate as long as it is cached. */
  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void theCertificatesOfClosedConnectionsDoNotStayInTheJdksCache(boolean isRefused, boolean usesJdk)
      throws Exception {
    Certificates lab = Certificates.make(directory, "n1=127.0.0.1", "--user", "ann");
    Path revoked = isRefused ? lab.revoke("ann") : lab.revoke();
    String settings =
        (usesJdk ? JDK : BORINGSSL) + "require-certificate = on, crl = \"" + revoked + "\"";
    try (ServerFixture server = serve(security(lab, settings))) {
      Certificate cached = parse(lab.ca());
      // Six connections exceed the limit, but the server may notice their ends later.
      for (int i = 0; i < 100 && parse(lab.ca()) == cached; i++) {
        if (isRefused) {
          assertRefused(padded(lab, 0), server.port);
        } else {
          try (SSLSocket socket = connect(padded(lab, 0), server.port)) {
            assertThat(isServed(socket)).isTrue();
            socket.shutdownOutput();
            socket.getInputStream().readAllBytes();
          }
        }
      }
      assertThat(parse(lab.ca())).isNotSameAs(cached);
    }
  }

  private static Certificate parse(Path file) throws Exception {
    try (InputStream pem = Files.newInputStream(file)) {
      return CertificateFactory.getInstance("X.509").generateCertificate(pem);
    }
  }

  /** A user whose valid chain is followed by a certificate of 25 KB, one for each number. */
  private static SSLContext padded(Certificates lab, int number) throws IOException {
    String name = "padding" + number;
    Path chain = lab.directory().resolve(name + ".pem");
    if (!Files.exists(chain)) {
      lab.issue(name, "ED25519", "nsComment=" + "x".repeat(25_000));
      Files.writeString(
          chain,
          Files.readString(lab.certificate("ann"))
              + Files.readString(lab.ca())
              + Files.readString(lab.certificate(name)));
    }
    return Tls.trusting(lab.ca(), Optional.of(new Identity(chain, lab.key("ann"))));
  }

  private static boolean isServed(SSLSocket socket) {
    try {
      return status(socket).startsWith("HTTP/1.1 200 ");
    } catch (IOException closed) {
      return false;
    }
  }

  @Test
  void onlyTheLatestSessionsOfClientsWithoutTicketsAreKept() throws Exception {
    Certificates lab = Certificates.make(directory, "n1=127.0.0.1");
    SSLContext first = withoutTickets(lab);
    try (ServerFixture server = serve(security(lab, JDK + "max-version = TLS1.2"))) {
      byte[] id = sessionId(first, server.port);
      assertThat(sessionId(first, server.port)).isEqualTo(id);
      for (int i = 0; i < 64; i++) {
        sessionId(withoutTickets(lab), server.port);
      }
      assertThat(sessionId(first, server.port)).isNotEqualTo(id);
    }
  }

  /** The JDK reads the property when it creates a context, and offers no other switch. */
  private static SSLContext withoutTickets(Certificates lab) throws IOException {
    String property = "jdk.tls.client.enableSessionTicketExtension";
    System.setProperty(property, "false");
    try {
      return Tls.trusting(lab.ca());
    } finally {
      System.clearProperty(property);
    }
  }

  private static byte[] sessionId(SSLContext client, int port) throws IOException {
    try (SSLSocket socket = connect(client, port)) {
      status(socket); // The server caches the session before it answers.
      return socket.getSession().getId();
    }
  }

  /** A ClientHello that is padded with the given number of protocol names of 250 bytes. */
  private static byte[] hello(SSLContext client, int names) throws IOException {
    SSLEngine engine = client.createSSLEngine();
    engine.setUseClientMode(true);
    String[] protocols = new String[names];
    Arrays.fill(protocols, "x".repeat(250));
    protocols[0] = "http/1.1";
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setApplicationProtocols(protocols);
    engine.setSSLParameters(parameters);
    ByteBuffer records = ByteBuffer.allocate(64 << 10);
    do {
      engine.wrap(ByteBuffer.allocate(0), records);
    } while (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP);
    return Arrays.copyOf(records.array(), records.position());
  }

  @ParameterizedTest
  @ValueSource(strings = {BORINGSSL, JDK})
  void aClientCannotRenegotiate(String provider) throws Exception {
    Certificates lab = Certificates.make(directory, "n1=127.0.0.1");
    try (ServerFixture server = serve(security(lab, provider + "max-version = TLS1.2"));
        SSLSocket socket = connect(Tls.trusting(lab.ca()), server.port)) {
      assertThat(status(socket)).startsWith("HTTP/1.1 200 ");

      assertThatIOException()
          .isThrownBy(
              () -> {
                socket.startHandshake();
                status(socket);
              })
          .isNotInstanceOf(SocketTimeoutException.class);
    }
  }

  /** In TLS 1.3, starting a handshake sends a key update, which is a record without data. */
  @ParameterizedTest
  @ValueSource(strings = {BORINGSSL, JDK})
  void aClientCanUpdateItsKeysButCannotSendManyRecordsWithoutData(String provider)
      throws Exception {
    Certificates lab = Certificates.make(directory, "n1=127.0.0.1");
    try (ServerFixture server = serve(security(lab, provider));
        SSLSocket socket = connect(Tls.trusting(lab.ca()), server.port)) {
      for (int round = 0; round < 4; round++) {
        updateKeys(socket, 10);
        assertThat(status(socket)).startsWith("HTTP/1.1 200 ");
      }
      assertThatIOException()
          .isThrownBy(
              () -> {
                updateKeys(socket, 40);
                status(socket);
              })
          .isNotInstanceOf(SocketTimeoutException.class);
    }
  }

  private static void updateKeys(SSLSocket socket, int times) throws IOException {
    for (int i = 0; i < times; i++) {
      socket.startHandshake();
    }
  }

  private static ServerFixture serve(NodeConfig.Security security) {
    return new ServerFixture(ServerFixture.config(0, security));
  }

  private static NodeConfig.Security security(Certificates lab, String clientTls) {
    return TestCredentials.read(lab.settings() + "synod.security.client-tls {" + clientTls + "}");
  }

  private static SSLContext user(Certificates issuer, String name) throws IOException {
    return Tls.trusting(
        issuer.ca(), Optional.of(new Identity(issuer.certificate(name), issuer.key(name))));
  }

  private static final String ENCIPHERS_ONLY =
      "keyUsage=critical,keyEncipherment,dataEncipherment\n";

  @ParameterizedTest
  @ValueSource(strings = {"TLS1.2", "TLS1.3"})
  void withTheJdkAClientNeedsNoKeyUsageForSignatures(String version) throws Exception {
    Certificates lab = Certificates.make(directory.resolve("lab"), "n1=127.0.0.1");
    Certificates other = Certificates.make(directory.resolve("other"), "--user", "bob");
    lab.issue("ann", "RSA", ENCIPHERS_ONLY + "extendedKeyUsage=clientAuth");
    lab.issue("server", "RSA", ENCIPHERS_ONLY + "extendedKeyUsage=serverAuth");
    other.issue("ann", "RSA", ENCIPHERS_ONLY + "extendedKeyUsage=clientAuth");
    String settings = "require-certificate = on, max-version = " + version;
    try (ServerFixture server = serve(security(lab, JDK + settings))) {
      try (SSLSocket socket = connect(user(lab, "ann"), server.port)) {
        assertThat(status(socket)).startsWith("HTTP/1.1 200 ");
      }
      assertRefused(user(lab, "server"), server.port);
      Identity foreign = new Identity(other.certificate("ann"), other.key("ann"));
      assertRefused(Tls.trusting(lab.ca(), Optional.of(foreign)), server.port);
      assertRefused(Tls.trusting(lab.ca()), server.port);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLS1.2", "TLS1.3"})
  void aCertificateThatBoringSslRefusesChangesNoProviderAndLogsTheFlagThatDoes(String version)
      throws Exception {
    Certificates lab = Certificates.make(directory, "n1=127.0.0.1");
    lab.issue("ann", "RSA", ENCIPHERS_ONLY + "extendedKeyUsage=clientAuth");
    lab.issue("bob", "ED25519", "extendedKeyUsage=clientAuth");
    String settings = "require-certificate = on, max-version = " + version;
    try (ServerFixture server = serve(security(lab, settings))) {
      for (String name : List.of("ann", "ann", "bob")) {
        int before = refusals().size();
        assertRefused(user(lab, name), server.port);
        Await.until(() -> refusals().size() > before);
      }
      assertThat(refusals()).allMatch(line -> line.contains(" " + FLAG_FOR_THE_JDK));
    }
  }

  @Test
  void aRenewedCertificateMayHaveAKeyThatBoringSslCannotUse() throws Exception {
    Certificates lab = Certificates.make(directory, "n1=127.0.0.1");
    NodeConfig.Security security = security(lab, BORINGSSL);
    try (ServerFixture server = serve(security)) {
      lab.issue("n1", "ED448", "subjectAltName=DNS:n1,IP:127.0.0.1");
      TestCredentials.renew(security);

      try (SSLSocket socket = connect(Tls.trusting(lab.ca()), server.port)) {
        assertThat(socket.getSession().getPeerCertificates()[0])
            .isEqualTo(parse(lab.certificate("n1")));
      }
    }
  }

  @Test
  void certificatesThatAllLackThatUsageWorkAtTheFirstAttempt() throws Exception {
    Certificates lab = Certificates.make(directory, "n1=127.0.0.1");
    lab.issue("n1", "RSA", ENCIPHERS_ONLY + "subjectAltName=IP:127.0.0.1");
    try (ServerFixture server = serve(security(lab, "require-certificate = on"));
        SSLSocket socket = connect(user(lab, "n1"), server.port)) {
      assertThat(status(socket)).startsWith("HTTP/1.1 200 ");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {BORINGSSL, JDK})
  void refusedHandshakesAreLoggedWithTheirReasonAtALimitedRate(String provider) throws Exception {
    Certificates lab = Certificates.make(directory.resolve("lab"), "n1=127.0.0.1");
    Certificates other = Certificates.make(directory.resolve("other"), "--user", "bob");
    Identity foreign = new Identity(other.certificate("bob"), other.key("bob"));
    try (ServerFixture server = serve(security(lab, provider + "require-certificate = on"))) {
      server.connect().close(); // A probe of the port is no refusal.
      assertRefused(Tls.trusting(lab.ca(), Optional.of(foreign)), server.port);
      Await.until(() -> !refusals().isEmpty());
      assertThat(refusals())
          .singleElement()
          .asString()
          .contains("127.0.0.1", "PKIX path")
          .doesNotContain(FLAG_FOR_THE_JDK);

      for (int i = 0; i < 30; i++) {
        try (Socket plain = server.connect()) {
          plain.getOutputStream().write("GET /secret".getBytes(StandardCharsets.US_ASCII));
          plain.getInputStream().readAllBytes();
        }
      }
      assertThat(refusals()).hasSizeBetween(2, 9).last().asString().contains("does not use TLS");
    }
  }

  private List<String> refusals() {
    LogQueue.SHARED.flush();
    return List.copyOf(written.list).stream()
        .map(ILoggingEvent::getFormattedMessage)
        .filter(line -> line.startsWith("a connection from the client"))
        .toList();
  }

  private static void assertRefused(SSLContext client, int port) {
    assertThatIOException()
        .isThrownBy(
            () -> {
              try (SSLSocket socket = connect(client, port)) {
                status(socket);
              }
            })
        .isNotInstanceOf(SocketTimeoutException.class);
  }

  @ParameterizedTest
  @CsvSource({"TLS1.2, true", "TLS1.2, false", "TLS1.3, true", "TLS1.3, false"})
  void aRevokedClientLosesItsConnectionAndCannotResumeItsSession(String version, boolean usesJdk)
      throws Exception {
    Certificates lab =
        Certificates.make(directory, "n1=127.0.0.1", "--user", "good", "--user", "stolen");
    NodeConfig.Security security =
        security(
            lab,
            (usesJdk ? JDK : BORINGSSL)
                + "require-certificate = on, max-version = %s, crl = \"%s\""
                    .formatted(version, lab.revoke()));
    SSLContext stolen = user(lab, "stolen");
    try (ServerFixture server = serve(security);
        SSLSocket good = connect(user(lab, "good"), server.port);
        SSLSocket open = connect(stolen, server.port)) {
      assertThat(status(good)).startsWith("HTTP/1.1 200 ");
      assertThat(status(open)).startsWith("HTTP/1.1 200 ");
      assertRefused(Tls.trusting(lab.ca()), server.port);

      Path list = lab.revoke("stolen");
      // An invalid key file must not delay the revocation, and an empty revocation list must not
      // restore the revoked certificate.
      Files.writeString(lab.key("n1"), "");
      TestCredentials.renew(security);
      Files.writeString(list, "");
      TestCredentials.renew(security);

      assertRefused(stolen, server.port);
      assertRefused(user(lab, "stolen"), server.port);
      assertThat(open.getInputStream().read()).as("closed without a request").isEqualTo(-1);
      assertThat(status(good)).startsWith("HTTP/1.1 200 ");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {BORINGSSL, JDK})
  void aReplacedCaLocksItsClientsOutAndLetsThoseOfTheNewCaIn(String provider) throws Exception {
    Certificates lab = Certificates.make(directory.resolve("lab"), "n1=127.0.0.1", "--user", "ann");
    Certificates next = Certificates.make(directory.resolve("next"), "--user", "bob");
    Path clients = Files.copy(lab.ca(), directory.resolve("clients.crt"));
    Path both =
        Files.writeString(
            directory.resolve("both.crt"),
            Files.readString(lab.ca()) + Files.readString(next.ca()));
    SSLContext bob =
        Tls.trusting(both, Optional.of(new Identity(next.certificate("bob"), next.key("bob"))));
    NodeConfig.Security security =
        security(lab, provider + "require-certificate = on, ca = \"" + clients + "\"");
    try (ServerFixture server = serve(security);
        SSLSocket ann = connect(user(lab, "ann"), server.port)) {
      assertThat(status(ann)).startsWith("HTTP/1.1 200 ");
      assertRefused(bob, server.port);

      Files.write(clients, Files.readAllBytes(next.ca()));
      TestCredentials.renew(security);

      assertThatIOException()
          .isThrownBy(() -> status(ann))
          .isNotInstanceOf(SocketTimeoutException.class);
      try (SSLSocket socket = connect(bob, server.port)) {
        assertThat(status(socket)).startsWith("HTTP/1.1 200 ");
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "min-version = TLS1.3 | TLS_AES_128_GCM_SHA256 | TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
        "max-version = TLS1.2 | TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256 | TLS_AES_128_GCM_SHA256",
        "cipher-suites = [TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384] | TLS_AES_128_GCM_SHA256 | TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
        "cipher-suites = [TLS_RSA_WITH_AES_128_GCM_SHA256, TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384] | TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384 | TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
        "cipher-suites = [TLS_AES_128_CCM_SHA256, TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384] | TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384 | TLS_AES_128_GCM_SHA256",
        "cipher-suites = [TLS_AES_256_GCM_SHA384] | TLS_AES_256_GCM_SHA384 | TLS_AES_128_GCM_SHA256"
      })
  void onlyAllowedVersionsAndCipherSuitesAreNegotiated(String setting, String allowed, String other)
      throws Exception {
    Certificates lab = Certificates.make(directory, "n1=127.0.0.1");
    try (ServerFixture server = serve(security(lab, setting));
        SSLSocket socket = connect(Tls.trusting(lab.ca()), server.port, allowed)) {
      assertThat(status(socket)).startsWith("HTTP/1.1 200 ");
      assertThatThrownBy(() -> connect(Tls.trusting(lab.ca()), server.port, other))
          .isInstanceOf(SSLHandshakeException.class);
    }
  }

  private static SSLSocket connect(SSLContext trusting, int port, String... suites)
      throws IOException {
    SSLSocket socket = (SSLSocket) trusting.getSocketFactory().createSocket("127.0.0.1", port);
    socket.setSoTimeout(20_000);
    if (suites.length > 0) {
      socket.setEnabledCipherSuites(suites);
    }
    socket.startHandshake();
    return socket;
  }

  /** Reads a response that is short enough for a single read. */
  private static String status(SSLSocket socket) throws IOException {
    socket
        .getOutputStream()
        .write(
            "GET /v1/status HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n"
                .getBytes(StandardCharsets.US_ASCII));
    StringBuilder answer = new StringBuilder();
    byte[] buffer = new byte[16_384];
    while (!answer.toString().endsWith("]}")) {
      int read = socket.getInputStream().read(buffer);
      if (read < 0) {
        throw new EOFException();
      }
      answer.append(new String(buffer, 0, read, StandardCharsets.UTF_8));
    }
    return answer.toString();
  }
}
