package synod.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.remote.artery.tcp.SSLEngineProvider;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import synod.logging.LogQueue;
import synod.node.peer.akka.AkkaPort;
import synod.node.security.TlsSettings.AddressCheck;
import synod.node.security.TlsSettings.Identity;
import synod.node.security.TlsSettings.Peers;
import synod.testsupport.Certificates;

/**
 * Tests that invalid certificates and keys are refused before startup, with an error that names the
 * file.
 */
class TlsIT {
  @TempDir private static Path directory;
  private static Certificates lab;
  private static Certificates other;

  @BeforeAll
  static void make() {
    lab =
        Certificates.make(
            directory.resolve("lab"), "n1=127.0.0.1", "n2=127.0.0.1", "old=127.0.0.1");
    other = Certificates.make(directory.resolve("other"), "n1=127.0.0.1");
  }

  private static void refused(Path certificate, Path key, Path ca, Path named, String why) {
    assertThatIOException()
        .isThrownBy(() -> Tls.read(certificate, key, ca))
        .withMessageStartingWith(named + ": ")
        .withMessageContaining(why);
  }

  @Test
  void matchingFilesAreAccepted() throws IOException {
    Tls tls = Tls.read(lab.certificate("n1"), lab.key("n1"), lab.ca());

    assertThat(tls.engine("n2", 1, true).getEnabledProtocols()).containsExactly("TLSv1.3");
    assertThat(tls.own().key().getAlgorithm()).isEqualTo("EC");
  }

  @Test
  void anOpenKeyFileThatIsAllowedIsAccepted() throws IOException {
    Path key = Files.copy(lab.key("n1"), directory.resolve("allowed.key"));
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
    Tls tls =
        new Tls(
            new TlsSettings(
                new Identity(lab.certificate("n1"), key),
                Optional.of(new Identity(lab.certificate("n2"), lab.key("n2"))),
                lab.ca(),
                Optional.of(lab.revoke()),
                Peers.CA,
                AddressCheck.BOTH,
                new AllowedNames(List.of("n1"), List.of("a", "b")),
                true));

    assertThat(tls.own().file()).isEqualTo(lab.certificate("n1"));
  }

  @Test
  void garbageAtAkkasPortIsLoggedAtALimitedRate() throws IOException {
    Tls tls = Tls.read(lab.certificate("n1"), lab.key("n1"), lab.ca());
    SSLEngineProvider engines = AkkaPort.engines(tls);
    ListAppender<ILoggingEvent> written = new ListAppender<>();
    written.start();
    Logger logger = (Logger) LoggerFactory.getLogger(engines.getClass());
    logger.addAppender(written);

    for (int i = 0; i < 3; i++) {
      SSLEngine engine = engines.createServerSSLEngine("n1", 0);
      ByteBuffer garbage = StandardCharsets.US_ASCII.encode("GET / HTTP/1.1");
      assertThatIOException().isThrownBy(() -> engine.unwrap(garbage, ByteBuffer.allocate(100)));
    }
    LogQueue.SHARED.flush();
    logger.detachAppender(written);

    assertThat(written.list)
        .map(ILoggingEvent::getFormattedMessage)
        .filteredOn(line -> line.startsWith("a connection to the akka-port is closed, because TLS"))
        .hasSize(1);
  }

  /** Other CAs may issue RSA keys, although {@code scripts/certs} does not. */
  @Test
  void rsaKeysAreAccepted() throws IOException {
    lab.makeWithRsaKey("rsa");
    Tls tls = Tls.read(lab.certificate("rsa"), lab.key("rsa"), lab.ca());
    assertThat(tls.own().key().getAlgorithm()).isEqualTo("RSA");

    refused(lab.certificate("rsa"), lab.key("n1"), lab.ca(), lab.key("n1"), "is not the key of");
  }

  /**
   * Covers the key formats that cfssl and kubeadm write, and a file with both a certificate and its
   * key.
   */
  @Test
  void traditionalKeysAndCombinedFilesAreAccepted() throws IOException {
    lab.makeWithRsaKey("pkcs1");
    for (String name : List.of("n1", "pkcs1")) {
      Path both = secret(name + ".pem", new byte[0]);
      Certificates.openssl(
          "pkey", "-traditional", "-in", lab.key(name).toString(), "-out", both.toString());
      assertThat(both).content().containsPattern("BEGIN (EC|RSA) PRIVATE KEY");
      Files.write(both, Files.readAllBytes(lab.certificate(name)), StandardOpenOption.APPEND);
      assertThat(Tls.read(both, both, lab.ca()).own().chain()).hasSize(1);
    }
  }

  @Test
  void everyCaInABundleIsTrustedAndATruncatedBundleIsRefused() throws IOException {
    String cas = Files.readString(other.ca()) + Files.readString(lab.ca());
    Path bundle = Files.writeString(directory.resolve("bundle"), cas);
    assertThat(Tls.read(lab.certificate("n1"), lab.key("n1"), bundle).cas()).hasSize(2);
    Path cut = cut(bundle, 75);
    refused(other.certificate("n1"), other.key("n1"), cut, cut, "is not a certificate");
  }

  @Test
  void aClientCertificateIsNeverAcceptedAsANodeCertificate() throws Exception {
    Certificates.make(lab.directory(), "--user", "box");
    Certificates.make(lab.directory(), "n3=box");
    Tls tls = Tls.read(lab.certificate("n3"), lab.key("n3"), lab.ca());
    assertThatCode(() -> tls.check(shown("n1"))).doesNotThrowAnyException();
    assertThatThrownBy(() -> tls.check(shown("box")))
        .hasMessageContaining("is not a node certificate");
  }

  /** Returns a session whose peer presented this certificate. */
  private static SSLSession shown(String name) throws Exception {
    Certificate certificate;
    try (InputStream file = Files.newInputStream(lab.certificate(name))) {
      certificate = CertificateFactory.getInstance("X.509").generateCertificate(file);
    }
    return (SSLSession)
        Proxy.newProxyInstance(
            TlsIT.class.getClassLoader(),
            new Class<?>[] {SSLSession.class},
            (session, method, arguments) ->
                method.getName().equals("getPeerCertificates")
                    ? new Certificate[] {certificate}
                    : null);
  }

  @Test
  void aCertificateFromAnotherCaIsRefused() {
    refused(
        other.certificate("n1"),
        other.key("n1"),
        lab.ca(),
        other.certificate("n1"),
        "was not issued by a CA in " + lab.ca());
  }

  @Test
  void anExpiredCertificateIsRefused() throws IOException {
    lab.expire("old");
    refused(
        lab.certificate("old"), lab.key("old"), lab.ca(), lab.certificate("old"), "has expired");
  }

  @Test
  void theKeyOfAnotherCertificateIsRefused() {
    refused(lab.certificate("n1"), lab.key("n2"), lab.ca(), lab.key("n2"), "is not the key of");
  }

  @Test
  void filesThatAreMissingOrSomethingElseAreRefused() {
    Path missing = directory.resolve("missing");
    refused(missing, lab.key("n1"), lab.ca(), missing, "no such file");
    refused(lab.certificate("n1"), missing, lab.ca(), missing, "no such file");
    refused(lab.certificate("n1"), lab.key("n1"), missing, missing, "no such file");
    refused(lab.key("n1"), lab.key("n1"), lab.ca(), lab.key("n1"), "is not a certificate");
  }

  /** A full disk or an interrupted copy can leave truncated or damaged files. */
  @Test
  void filesThatAreCutOffOrDamagedAreRefused() throws IOException {
    for (int percent : new int[] {0, 5, 50, 95}) {
      Path certificate = cut(lab.certificate("n1"), percent);
      refused(certificate, lab.key("n1"), lab.ca(), certificate, "is not a certificate in PEM");
      refused(
          lab.certificate("n1"), lab.key("n1"), certificate, certificate, "is not a certificate");
      Path key = cut(lab.key("n1"), percent);
      refused(lab.certificate("n1"), key, lab.ca(), key, "is not a supported private key");
    }
    Path damaged = damaged(lab.key("n1"));
    refused(lab.certificate("n1"), damaged, lab.ca(), damaged, "is not a supported private key");
  }

  private static Path cut(Path file, int percent) throws IOException {
    byte[] all = Files.readAllBytes(file);
    return secret("cut", Arrays.copyOf(all, all.length * percent / 100));
  }

  /** Returns a copy with valid PEM markers but corrupt content. */
  private static Path damaged(Path file) throws IOException {
    List<String> lines = new ArrayList<>(Files.readAllLines(file));
    Collections.reverse(lines.subList(1, lines.size() - 1));
    return secret("damaged", String.join("\n", lines).getBytes(StandardCharsets.US_ASCII));
  }

  private static Path secret(String name, byte[] content) throws IOException {
    Path file = Files.write(directory.resolve(name), content);
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void aFileThatThisUserMayNotReadIsRefused() throws IOException {
    Path closed = secret("closed", Files.readAllBytes(lab.certificate("n1")));
    Files.setPosixFilePermissions(closed, PosixFilePermissions.fromString("-w-------"));
    if (Files.isReadable(closed)) {
      // Root can read every ordinary file, so use a write-only kernel setting.
      closed = Path.of("/proc/sys/vm/drop_caches");
    }

    refused(closed, lab.key("n1"), lab.ca(), closed, "cannot be read by this user");
    refused(lab.certificate("n1"), lab.key("n1"), closed, closed, "cannot be read by this user");
    refused(lab.certificate("n1"), closed, lab.ca(), closed, "cannot be read by this user");
  }

  @Test
  void aWorldReadableOrInvalidKeyIsRefused() throws IOException {
    Path open = Files.copy(lab.key("n1"), directory.resolve("open.key"));
    Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rw-r--r--"));
    refused(lab.certificate("n1"), open, lab.ca(), open, "is open to every user");

    Path none = Files.writeString(directory.resolve("none.key"), "no key at all");
    Files.setPosixFilePermissions(none, PosixFilePermissions.fromString("rw-------"));
    refused(lab.certificate("n1"), none, lab.ca(), none, "is not a supported private key");
  }
}
