package synod.node.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import synod.logging.LogQueue;
import synod.node.TestCluster;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.config.NodeConfig;
import synod.node.security.AccessTokens;
import synod.node.security.AllowedNames;
import synod.node.security.ClientTls;
import synod.node.security.Permission;
import synod.node.security.Tls;
import synod.storage.task.MaintenanceTask;
import synod.storage.task.TaskFailures;
import synod.testsupport.Certificates;

/** Tests that a running node reloads renewed files and ignores invalid files. */
class CredentialRenewalIT {
  private static final String OLD = "old-token-0123456789";
  private static final String NEW = "new-token-0123456789";

  @TempDir private Path directory;
  private final Logger logger = (Logger) LoggerFactory.getLogger(CredentialRenewal.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final TaskFailures failures = new TaskFailures();
  private List<Runnable> checks;
  private Instant now;

  @BeforeEach
  void listen() {
    LogQueue.SHARED.flush();
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(log);
  }

  private List<String> said(Level level) {
    LogQueue.SHARED.flush();
    return log.list.stream()
        .filter(event -> event.getLevel().equals(level))
        .map(ILoggingEvent::getFormattedMessage)
        .toList();
  }

  private void look(Instant time) {
    now = time;
    checks.forEach(Runnable::run);
  }

  private Path tokensFile() throws IOException {
    Path file =
        Files.createFile(
            directory.resolve("tokens"),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    return Files.writeString(file, "read " + OLD);
  }

  @Test
  void aTokenIsRevokedWhileTheRenewalOfACertificateHangs() throws IOException {
    Certificates lab = Certificates.make(directory, "n1=127.0.0.1");
    ClientTls tls =
        new ClientTls(
            Optional.empty(),
            new ClientTls.Sources(lab.certificate("n1"), lab.key("n1"), null, null, false),
            new ClientTls.Policy(false, Set.of(), List.of(), AllowedNames.ANY));
    Path file = tokensFile();
    AccessTokens tokens = AccessTokens.read(file);
    Files.writeString(file, "read " + NEW);

    try (FileTasks tasks = new FileTasks("n1")) {
      // A renewal needs this lock.
      synchronized (tls.files().get(0)) {
        CredentialRenewal.begin(
            tasks, new NodeConfig.Security(Optional.of(tls), Optional.of(tokens), false), failures);
        TestCluster.await(() -> tokens.of(OLD).isEmpty(), "the token is revoked");
      }
    }
  }

  @Test
  void theLastTokenCanBeRevokedAndTheFileIsStillValidAfterARestart() throws IOException {
    Path file = tokensFile();
    AccessTokens tokens = AccessTokens.read(file);
    Files.writeString(file, "# nobody\n");

    assertThat(tokens.renew()).isTrue();
    assertThat(tokens.of(OLD)).isEmpty();
    assertThat(AccessTokens.read(file).areRequired()).isTrue();
  }

  @Test
  void aRejectedFileIsReportedBesideValidFilesUntilItIsCorrected() throws IOException {
    Certificates lab = Certificates.make(directory, "n1=127.0.0.1");
    ClientTls tls =
        new ClientTls(
            Optional.empty(),
            new ClientTls.Sources(lab.certificate("n1"), lab.key("n1"), null, null, false),
            new ClientTls.Policy(false, Set.of(), List.of(), AllowedNames.ANY));
    Path file = tokensFile();
    var security =
        new NodeConfig.Security(Optional.of(tls), Optional.of(AccessTokens.read(file)), false);
    checks = CredentialRenewal.checks(security, failures, () -> now);

    Files.writeString(file, "wirte " + NEW);
    for (int i = 0; i < TaskFailures.REPEATED; i++) {
      look(Instant.now());
    }
    assertThat(failures.repeated().get(MaintenanceTask.CREDENTIALS)).contains("tokens: line 1");

    Files.writeString(file, "write " + NEW);
    look(Instant.now());
    assertThat(failures.repeated()).isEmpty();
  }

  @Test
  void changedTokensTakeEffectAndAnInvalidFileIsIgnored() throws IOException {
    Path file = tokensFile();
    AccessTokens tokens = AccessTokens.read(file);
    checks =
        CredentialRenewal.checks(
            new NodeConfig.Security(Optional.empty(), Optional.of(tokens), false),
            failures,
            () -> now);

    Files.writeString(file, "write " + NEW);
    look(Instant.now());
    assertThat(tokens.of(OLD)).isEmpty();
    assertThat(tokens.of(NEW)).contains(Permission.WRITE);

    Files.writeString(file, "wirte " + OLD);
    look(Instant.now());
    look(Instant.now());
    assertThat(tokens.of(NEW)).contains(Permission.WRITE);
    assertThat(said(Level.WARN))
        .singleElement()
        .asString()
        .contains("stays in use", "tokens: line 1");
  }

  @Test
  void aRenewedCertificateIsPresentedAndAHalfCopiedPairIsNot() throws IOException {
    Certificates lab = Certificates.make(directory, "n1=127.0.0.1", "n2=127.0.0.1");
    Tls tls = Tls.read(lab.certificate("n1"), lab.key("n1"), lab.ca());
    X509Certificate before = shown(tls);

    byte[] oldKey = Files.readAllBytes(lab.key("n1"));
    Files.write(lab.key("n1"), Files.readAllBytes(lab.key("n2")));
    assertThatIOException().isThrownBy(tls::renew).withMessageContaining("is not the key of");
    assertThat(shown(tls)).isEqualTo(before);

    Files.write(lab.key("n1"), oldKey);
    assertThat(tls.renew()).isFalse();
    assertThat(Certificates.certs(directory, "--renew", "n1=127.0.0.1").exitCode()).isZero();
    assertThat(tls.renew()).isTrue();
    assertThat(shown(tls)).isNotEqualTo(before);
  }

  private static X509Certificate shown(Tls tls) {
    return tls.own().chain().get(0);
  }

  @Test
  void aCaThatExpiresSoonIsReportedUntilItIsExtended() throws IOException {
    Certificates lab = Certificates.make(directory.resolve("lab"), "n1=127.0.0.1");
    String unrelated =
        Files.readString(Certificates.make(directory.resolve("other"), "n1=127.0.0.1").ca());
    String expiring = reissuedCa(lab, 10);
    String extended = reissuedCa(lab, 3650);
    Files.writeString(lab.ca(), expiring + unrelated);
    NodeConfig.Security security = securityOf(lab);
    checks = CredentialRenewal.checks(security, failures, () -> now);

    look(Instant.now());
    assertThat(said(Level.WARN)).singleElement().asString().contains("ca.crt expires at");

    Files.writeString(lab.ca(), expiring + extended);
    look(Instant.now());
    assertThat(security.firstToExpire().orElseThrow().file()).isEqualTo(lab.certificate("n1"));
  }

  @Test
  void aCaInTheChainCanExpireBeforeTheCertificate() throws IOException {
    Certificates lab = Certificates.make(directory, "n1=127.0.0.1");
    Files.writeString(lab.certificate("n1"), reissuedCa(lab, 10), StandardOpenOption.APPEND);

    assertThat(securityOf(lab).certificateExpiry().orElseThrow())
        .isBefore(Instant.now().plus(Duration.ofDays(11)));
  }

  /** Runs the command of docs/operate/security.md. */
  private String reissuedCa(Certificates lab, int days) throws IOException {
    Path out = directory.resolve("reissued");
    Certificates.openssl(
        "x509",
        "-in",
        lab.ca().toString(),
        "-signkey",
        lab.key("ca").toString(),
        "-days",
        Integer.toString(days),
        "-out",
        out.toString());
    return Files.readString(out);
  }

  private static NodeConfig.Security securityOf(Certificates lab) {
    return ConfigReader.read(
            ConfigFactory.parseString(lab.settings()).withFallback(ConfigFiles.DEFAULT.load()),
            "n1")
        .security();
  }

  @Test
  void aCertificateThatExpiresSoonIsLoggedOnceADay() throws IOException {
    NodeConfig.Security security = securityOf(Certificates.make(directory, "n1=127.0.0.1"));
    checks = CredentialRenewal.checks(security, failures, () -> now);
    Instant early = security.certificateExpiry().orElseThrow().minus(Duration.ofDays(31));

    look(early);
    assertThat(said(Level.WARN)).isEmpty();
    look(early.plus(Duration.ofDays(2)));
    look(early.plus(Duration.ofDays(2).plusHours(1)));
    assertThat(said(Level.WARN)).singleElement().asString().contains("n1.crt expires at");
    look(early.plus(Duration.ofDays(4)));
    assertThat(said(Level.WARN)).hasSize(2);
  }
}
