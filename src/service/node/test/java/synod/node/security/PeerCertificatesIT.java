package synod.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.remote.artery.tcp.SSLEngineProvider;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.node.peer.akka.AkkaPort;
import synod.node.security.TlsSettings.AddressCheck;
import synod.node.security.TlsSettings.Identity;
import synod.node.security.TlsSettings.Peers;
import synod.platform.io.HostLookups;
import synod.platform.io.SslContexts;
import synod.testsupport.Certificates;

/** Runs TLS handshakes between nodes whose certificates were not made by {@code scripts/certs}. */
class PeerCertificatesIT {
  @TempDir private static Path directory;
  private static Certificates lab;
  private static Certificates other;

  @BeforeAll
  static void make() throws IOException {
    lab = Certificates.make(directory.resolve("lab"), "--user", "ann");
    other = Certificates.make(directory.resolve("other"), "x=127.0.0.1");
    lab.issue(
        "a", "RSA", "subjectAltName=DNS:a,IP:10.0.0.1\nextendedKeyUsage=serverAuth,clientAuth");
    lab.issue("b", "ED25519", "subjectAltName=DNS:*.b.lab\nextendedKeyUsage=serverAuth,clientAuth");
    lab.issue("local", "ED25519", "subjectAltName=DNS:localhost,IP:fd00::1");
    lab.issue("nameless", "ED25519", "extendedKeyUsage=serverAuth,clientAuth");
    lab.issue("server", "ED25519", "extendedKeyUsage=serverAuth");
  }

  private static Identity identity(Certificates files, String name) {
    return new Identity(files.certificate(name), files.key(name));
  }

  private static Tls node(Certificates files, String name, Peers peers, AllowedNames names)
      throws IOException {
    return node(files, name, peers, names, AddressCheck.OFF);
  }

  private static Tls node(String name, AddressCheck addresses) throws IOException {
    return node(lab, name, Peers.CA, AllowedNames.ANY, addresses);
  }

  private static Tls node(
      Certificates files, String name, Peers peers, AllowedNames names, AddressCheck addresses)
      throws IOException {
    return new Tls(
        new TlsSettings(
            identity(files, name),
            Optional.empty(),
            files.ca(),
            Optional.empty(),
            peers,
            addresses,
            names,
            false));
  }

  private static Tls node(String name, Peers peers) throws IOException {
    return node(lab, name, peers, AllowedNames.ANY);
  }

  /** Completes a handshake in memory, and lets each side check the other. */
  private static void connect(Tls from, Tls to) throws SSLException {
    connect(from, "10.0.0.9", to, "peer");
  }

  private static void connect(Tls from, String source, Tls to, String host) throws SSLException {
    SSLEngine accepted = to.engine(source, 1, false);
    connect(from, from.engine(host, 1, true), to, accepted);
    InetAddress address = HostLookups.addressesOf(source).join().get(0);
    Optional<String> refusal =
        to.checkSource(accepted.getSession(), address).toCompletableFuture().join();
    if (refusal.isPresent()) {
      throw new SSLException(refusal.get());
    }
  }

  private static void connect(Tls from, SSLEngine client, Tls to, SSLEngine server)
      throws SSLException {
    ByteBuffer up = ByteBuffer.allocate(1 << 16);
    ByteBuffer down = ByteBuffer.allocate(1 << 16);
    client.beginHandshake();
    server.beginHandshake();
    for (int step = 0; step < 30; step++) {
      step(client, down, up);
      step(server, up, down);
    }
    from.check(client.getSession());
    to.check(server.getSession());
  }

  private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
    engine.wrap(ByteBuffer.allocate(0), out);
    engine.unwrap(in.flip(), ByteBuffer.allocate(1 << 16));
    in.compact();
    while (engine.getHandshakeStatus() == HandshakeStatus.NEED_TASK) {
      engine.getDelegatedTask().run();
    }
  }

  @Test
  void aKeyUsageWithoutSignaturesIsIgnoredButNothingElse() throws IOException {
    String extensions = "keyUsage=critical,keyEncipherment\nsubjectAltName=DNS:peer,IP:10.0.0.9";
    lab.issue("guide", "RSA", extensions);
    other.issue("guide", "RSA", extensions);
    Tls guide = node("guide", AddressCheck.BOTH);
    Tls foreign = node(other, "guide", Peers.ANYONE, AllowedNames.ANY);

    assertThatCode(() -> connect(guide, guide)).doesNotThrowAnyException();
    assertThatThrownBy(() -> connect(guide, "10.0.0.9", guide, "elsewhere"))
        .hasMessageContaining("but not for elsewhere");
    assertThatThrownBy(() -> connect(guide, foreign)).hasMessageContaining("PKIX path");
    assertThatThrownBy(() -> connect(foreign, guide)).hasMessageContaining("PKIX path");
  }

  @Test
  void certificatesWithoutASharedNameWorkIfTheCaAloneDecides() {
    assertThatCode(() -> connect(node("a", Peers.CA), node("b", Peers.CA)))
        .doesNotThrowAnyException();
    assertThatThrownBy(() -> connect(node("a", Peers.CA), node("b", Peers.SHARED_NAME)))
        .hasMessageContaining("none of the peer's names");
    assertThatThrownBy(() -> connect(node("ann", Peers.CA), node("b", Peers.CA)))
        .hasMessageContaining("is not a node certificate");
  }

  @Test
  void anUnknownAlgorithmIsRefusedBeforeTheJdkRemembersItsName() throws Exception {
    Tls node = node("b", Peers.CA);
    X509Certificate real = node.own().chain().get(0);
    // Changes the last number of the identifier of ECDSA or RSA with SHA-256.
    String hex =
        HexFormat.of()
            .formatHex(real.getEncoded())
            .replace("2a8648ce3d040302", "2a8648ce3d04037f")
            .replace("2a864886f70d01010b", "2a864886f70d01017f");
    X509Certificate[] forged = {
      (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(HexFormat.of().parseHex(hex)))
    };
    ClientTls clients =
        new ClientTls(
            Optional.of(node),
            new ClientTls.Sources(null, null, null, null, false),
            new ClientTls.Policy(true, Set.of(), List.of(), AllowedNames.ANY));
    PeerAddresses peers = new PeerAddresses(SslContexts.trust(node.cas()), AddressCheck.OFF);

    assertThatThrownBy(() -> clients.checkClientTrusted(forged, "UNKNOWN"))
        .hasMessageContaining("does not know");
    assertThatThrownBy(() -> peers.checkClientTrusted(forged, "UNKNOWN", node.engine("a", 1, true)))
        .hasMessageContaining("does not know");
  }

  @Test
  void aCertificateOfAnotherCaWorksOnlyIfAnyoneIsAccepted() throws IOException {
    Tls stranger = node(other, "x", Peers.ANYONE, AllowedNames.ANY);
    connect(stranger, node("a", Peers.ANYONE));
    assertThatThrownBy(() -> connect(stranger, node("a", Peers.CA)))
        .isInstanceOf(SSLException.class);
  }

  @Test
  void aNodeThatAcceptsAnyoneKeepsNoCertificateOfAnIncomingConnection() throws IOException {
    Tls stranger = node(other, "x", Peers.ANYONE, AllowedNames.ANY);
    Tls node = node("a", Peers.ANYONE);
    SSLEngine accepted = node.engine("10.0.0.9", 1, false);

    connect(stranger, stranger.engine("peer", 1, true), node, accepted);

    assertThat(accepted.getSession().getProtocol()).isEqualTo("TLSv1.3");
    assertThatThrownBy(() -> accepted.getSession().getPeerCertificates())
        .isInstanceOf(SSLPeerUnverifiedException.class);
  }

  @Test
  void aSeparateClientCertificateIsUsedForOutgoingConnections() throws IOException {
    Tls separate =
        new Tls(
            new TlsSettings(
                identity(lab, "server"),
                Optional.of(identity(lab, "ann")),
                lab.ca(),
                Optional.empty(),
                Peers.CA,
                AddressCheck.OFF,
                AllowedNames.ANY,
                false));
    connect(separate, separate);
    assertThatThrownBy(() -> connect(node("server", Peers.CA), separate))
        .hasMessageContaining("Extended key usage");
  }

  @Test
  void onlyAllowedNamesAreAccepted() throws IOException {
    for (AllowedNames onlyA :
        List.of(
            new AllowedNames(List.of("c", "a"), List.of()),
            new AllowedNames(List.of(), List.of("A", "b.lab", "x.y.b.lab")),
            new AllowedNames(List.of(), List.of("10.0.0.1")))) {
      Tls strict = node(lab, "a", Peers.CA, onlyA);
      connect(node("a", Peers.CA), strict);
      assertThatThrownBy(() -> connect(node("b", Peers.CA), strict)).hasMessageContaining("CN=b");
    }
    AllowedNames wildcard = new AllowedNames(List.of(), List.of("x.b.lab"));
    connect(node("b", Peers.CA), node(lab, "a", Peers.CA, wildcard));
  }

  @Test
  void onlyTheLastCommonNameCounts() throws IOException {
    // The name is both the end of the subject and the path of the files.
    Files.createDirectory(lab.directory().resolve("peer"));
    lab.issue("peer/CN=mallory", "ED25519", "extendedKeyUsage=serverAuth,clientAuth");
    Tls twoNames = node("peer/CN=mallory", Peers.CA);
    connect(
        twoNames, node(lab, "a", Peers.CA, new AllowedNames(List.of("a", "mallory"), List.of())));
    Tls strict = node(lab, "a", Peers.CA, new AllowedNames(List.of("a", "peer"), List.of()));
    assertThatThrownBy(() -> connect(twoNames, strict)).hasMessageContaining("CN=mallory");
  }

  @Test
  void aRevokedPeerIsRefused() throws IOException {
    Tls checking =
        new Tls(
            new TlsSettings(
                identity(lab, "a"),
                Optional.empty(),
                lab.ca(),
                Optional.of(lab.revoke("b")),
                Peers.CA,
                AddressCheck.OFF,
                AllowedNames.ANY,
                false));
    connect(node("a", Peers.CA), checking);
    assertThatThrownBy(() -> connect(node("b", Peers.CA), checking))
        .hasMessageEndingWith("is revoked");
  }

  @Test
  void aCertificateMustBeValidForTheHostThatIsDialed() throws IOException {
    Tls dialer = node("a", AddressCheck.OUTGOING);
    connect(dialer, "10.0.0.9", node("a", AddressCheck.OUTGOING), "10.0.0.1");
    connect(dialer, "10.0.0.9", node("b", AddressCheck.OUTGOING), "x.b.lab");
    connect(dialer, "10.0.0.9", node("local", AddressCheck.OUTGOING), "[fd00::1]");
    assertThatThrownBy(() -> connect(dialer, "10.0.0.9", node("b", AddressCheck.OFF), "a"))
        .hasMessageContaining("CN=b is valid for [*.b.lab], but not for a");
  }

  @Test
  void aCertificateMustBeValidForTheAddressFromWhichItConnects() throws IOException {
    Tls strict = node("a", AddressCheck.BOTH);
    connect(node("a", AddressCheck.OFF), "10.0.0.1", strict, "a");
    connect(node("local", AddressCheck.OFF), "127.0.0.1", strict, "a");
    connect(node("nameless", AddressCheck.OFF), "10.0.0.9", strict, "a");
    assertThatThrownBy(() -> connect(node("local", AddressCheck.OFF), "10.0.0.9", strict, "a"))
        .hasMessageContainingAll("but not for 10.0.0.9", "--peer-skip-client-san-verification");
  }

  @Test
  void theOldestUnfinishedHandshakesAreEvictedButNoEstablishedConnection() throws IOException {
    Tls node = node("b", Peers.CA);
    SSLEngine established = node.engine("10.0.0.9", 1, false);
    connect(node, node.engine("first", 1, true), node, established);

    List<SSLEngine> strangers = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      // The beginning of a hello of 32,000 bytes, in one record of 16,000.
      ByteBuffer record = ByteBuffer.allocate(16_005);
      record.put(new byte[] {22, 3, 3}).putShort((short) 16_000).putInt(1 << 24 | 32_000).clear();
      SSLEngine engine = node.engine("10.0.0.9", 1, false);
      engine.unwrap(record, ByteBuffer.allocate(1 << 16));
      strangers.add(engine);
    }

    assertThatThrownBy(() -> write(strangers.get(5))).hasMessageContaining("more than 48 KiB");
    assertThat(write(strangers.get(5))).isEqualTo(Status.CLOSED);
    assertThatThrownBy(() -> node.check(strangers.get(5).getSession()))
        .isInstanceOf(SSLPeerUnverifiedException.class);
    assertThat(write(strangers.get(6))).isEqualTo(Status.OK);
    assertThat(write(established)).isEqualTo(Status.OK);
    connect(node, node);
  }

  private static Status write(SSLEngine engine) throws SSLException {
    return engine.wrap(ByteBuffer.allocate(1), ByteBuffer.allocate(1 << 16)).getStatus();
  }

  /** The second connection resumes the session, so its hello has a ticket with the certificates. */
  @Test
  void aVeryLargeCertificateIsAccepted() throws IOException {
    lab.issue("large", "ED25519", "subjectAltName=DNS:a" + ",DNS:node.example.com".repeat(700));
    Tls node = node("large", Peers.CA);
    connect(node, node);
    connect(node, node);
  }

  @Test
  void akkasPortPresentsTheCertificateThatTheNodeLoadedLast(@TempDir Path own) throws IOException {
    Certificates files = Certificates.make(own, "n1=127.0.0.1", "n2=127.0.0.1");
    Tls n1 = node(files, "n1", Peers.CA, AllowedNames.ANY);
    Tls n2 = node(files, "n2", Peers.CA, AllowedNames.ANY);
    SSLEngineProvider engines = AkkaPort.engines(n1);
    assertThat(Certificates.certs(own, "--renew", "n1=127.0.0.1").exitCode()).isZero();
    assertThat(n1.renew()).isTrue();
    Files.delete(files.certificate("n1"));

    SSLEngine client = n2.engine("n1", 1, true);
    connect(n2, client, n1, engines.createServerSSLEngine("n1", 1));

    assertThat(client.getSession().getPeerCertificates()[0]).isEqualTo(n1.own().chain().get(0));
  }
}
