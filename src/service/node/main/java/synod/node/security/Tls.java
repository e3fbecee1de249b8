package synod.node.security;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import synod.node.peer.channel.PeerTls;
import synod.node.security.TlsSettings.AddressCheck;
import synod.node.security.TlsSettings.Identity;
import synod.node.security.TlsSettings.Peers;
import synod.platform.io.OwnCertificate;
import synod.platform.io.SslContexts;
import synod.platform.io.UnusableFileException;

/**
 * Mutual TLS between nodes: a certificate, its private key, and the trusted CAs, all in PEM files.
 * The files are accepted only if they match each other and are valid now. Thread-safe.
 */
public final class Tls implements PeerTls {
  /** The peer protocol. Older TLS versions are unnecessary because all peers run Synod. */
  private static final String BETWEEN_NODES = "TLSv1.3";

  private static final List<String> CIPHERS_BETWEEN_NODES =
      List.of("TLS_AES_256_GCM_SHA384", "TLS_AES_128_GCM_SHA256");

  /** Extended key usages (RFC 5280). */
  private static final String FOR_SERVERS = "1.3.6.1.5.5.7.3.1";

  private static final String FOR_ANYTHING = "2.5.29.37.0";

  /**
   * @param client the certificate for outgoing connections; usually the same as {@code own}
   */
  private record Contents(
      OwnCertificate own,
      OwnCertificate client,
      List<X509Certificate> cas,
      List<Expiry> expiries,
      List<X509CRL> revocations) {}

  private record Contexts(Contents source, SSLContext server, SSLContext client) {}

  private final TlsSettings settings;

  /** The hosts to which this node has tried to connect. */
  private final Set<String> peerHosts = ConcurrentHashMap.newKeySet();

  private final Reloadable<Contents> contents;
  private final HandshakeBudget handshakes = new HandshakeBudget();

  /** Replaced whenever the files change, so that earlier TLS sessions cannot be resumed. */
  private Contexts contexts;

  /**
   * Reads and validates the files.
   *
   * @throws IOException if a file is invalid; the message names it and says why
   */
  public Tls(TlsSettings settings) throws IOException {
    this(settings, new Reloadable<>(settings.own().certificate(), () -> load(settings)));
  }

  private Tls(TlsSettings settings, Reloadable<Contents> contents) {
    this.settings = settings;
    this.contents = contents;
    contexts = contexts(contents.get());
  }

  /**
   * Returns an instance that follows this one's renewals, without reading any file. It has its own
   * sessions and its own budget for handshakes, so that a connection to one port can neither skip
   * the checks of the other port nor evict its handshakes.
   */
  public Tls forAnotherPort() {
    return new Tls(settings, contents);
  }

  /**
   * Reads and validates the files, with the default rules for peers.
   *
   * @param certificate the certificate, followed by any intermediate CAs
   * @param key an unencrypted RSA, EC or Ed25519 key, accessible only to its owner and group
   * @param ca one or more CA certificates
   * @throws IOException if a file is invalid; the message names it and says why
   */
  public static Tls read(Path certificate, Path key, Path ca) throws IOException {
    return new Tls(
        new TlsSettings(
            new Identity(certificate, key),
            Optional.empty(),
            ca,
            Optional.empty(),
            Peers.SHARED_NAME,
            AddressCheck.OUTGOING,
            AllowedNames.ANY,
            false));
  }

  /**
   * Reloads the files. Changes take effect for new connections.
   *
   * @return whether the files have changed
   * @throws IOException as for {@link #read}; the previous contents then stay in use
   */
  public boolean renew() throws IOException {
    return contents.renew();
  }

  private static Contents load(TlsSettings from) throws IOException {
    OwnCertificate own = load(from.own(), from);
    OwnCertificate client = from.client().isPresent() ? load(from.client().get(), from) : own;
    List<X509Certificate> cas = CredentialFiles.cas(from.ca());
    List<Expiry> expiries = new ArrayList<>();
    for (OwnCertificate each : List.of(own, client)) {
      List<X509Certificate> issuers =
          cas.stream()
              .filter(ca -> each.chain().stream().anyMatch(link -> isIssued(link, ca)))
              .toList();
      if (issuers.isEmpty()) {
        throw new UnusableFileException(each.file(), "was not issued by a CA in " + from.ca());
      }
      expiries.add(Expiry.of(each));
      expiries.add(Expiry.ofCas(from.ca(), issuers));
    }
    return new Contents(
        own,
        client,
        cas,
        expiries,
        from.crl().isPresent() ? CredentialFiles.revocationLists(from.crl().get()) : List.of());
  }

  private static OwnCertificate load(Identity files, TlsSettings from) throws IOException {
    return CredentialFiles.own(files.certificate(), files.key(), from.keyMayBeOpen());
  }

  private static boolean isIssued(X509Certificate certificate, X509Certificate ca) {
    try {
      certificate.verify(ca.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  /**
   * Creates a context for a client that trusts only the CAs in this file and has no certificate.
   *
   * @throws IOException if the file cannot be used; the message names it and says why
   */
  public static SSLContext trusting(Path ca) throws IOException {
    return SslContexts.forClient(ca);
  }

  /**
   * Like {@link #trusting(Path)}, for a client that may have a certificate.
   *
   * @throws IOException if a file cannot be used; the message names it and says why
   */
  public static SSLContext trusting(Path ca, Optional<Identity> identity) throws IOException {
    return identity.isEmpty()
        ? trusting(ca)
        : SslContexts.forClient(ca, identity.get().certificate(), identity.get().key());
  }

  /**
   * Creates an engine for one peer connection. Both sides must present a certificate, except that
   * {@link Peers#ANYONE} asks an incoming connection for none.
   */
  @Override
  public SSLEngine engine(String host, int port, boolean isClient) {
    if (!isClient) {
      return acceptingEngine(failure -> {});
    }
    peerHosts.add(host);
    return configured(currentContexts().client().createSSLEngine(host, port), true);
  }

  /**
   * Creates an engine for an incoming connection.
   *
   * @param report receives the engine's first failure
   */
  public SSLEngine acceptingEngine(Consumer<SSLException> report) {
    SSLContext context = currentContexts().server();
    SSLEngine engine = configured(context.createSSLEngine(), false);
    return new AcceptingEngine(context, engine, handshakes, report);
  }

  private SSLEngine configured(SSLEngine engine, boolean isClient) {
    engine.setUseClientMode(isClient);
    engine.setEnabledProtocols(new String[] {BETWEEN_NODES});
    engine.setEnabledCipherSuites(CIPHERS_BETWEEN_NODES.toArray(String[]::new));
    if (!isClient) {
      // If any certificate is accepted, it proves nothing, and an unauthenticated client could make
      // each session
      // keep one that takes 2 MiB of heap.
      engine.setNeedClientAuth(settings.peers() != Peers.ANYONE);
    }
    return engine;
  }

  /**
   * Checks that the peer is a node of this cluster. Its certificate must be valid for server
   * authentication, because a user's client certificate may have any name. That rule cannot apply
   * if nodes have separate client certificates.
   */
  @Override
  public void check(SSLSession session) throws SSLException {
    Contents now = contents.get();
    Certificate[] chain;
    try {
      chain = session.getPeerCertificates();
    } catch (SSLPeerUnverifiedException e) {
      if (settings.peers() == Peers.ANYONE) {
        return; // An incoming connection was not asked for a certificate.
      }
      throw e;
    }
    X509Certificate other = (X509Certificate) chain[0];
    try {
      requireNotRevoked(chain, now.revocations());
      settings.names().check(other);
      List<String> uses = other.getExtendedKeyUsage();
      boolean isForServers =
          uses == null || uses.contains(FOR_SERVERS) || uses.contains(FOR_ANYTHING);
      if (!isForServers && settings.client().isEmpty()) {
        throw new CertificateException(
            "the certificate of " + other.getSubjectX500Principal() + " is not a node certificate");
      }
      if (settings.peers() == Peers.SHARED_NAME) {
        AllowedNames.requireSharedName(other, now.own().chain().get(0));
      }
    } catch (CertificateException e) {
      throw new SSLException(e.getMessage(), e);
    }
  }

  @Override
  public CompletionStage<Optional<String>> checkSource(SSLSession session, InetAddress source)
      throws SSLException {
    if (settings.addresses() != AddressCheck.BOTH || settings.peers() == Peers.ANYONE) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    try {
      X509Certificate certificate = (X509Certificate) session.getPeerCertificates()[0];
      return PeerAddresses.checkSource(certificate, source, peerHosts);
    } catch (CertificateException e) {
      throw new SSLException(e.getMessage(), e);
    }
  }

  static void requireNotRevoked(Certificate[] chain, List<X509CRL> revocations)
      throws CertificateException {
    for (Certificate link : chain) {
      if (revocations.stream().anyMatch(list -> list.isRevoked(link))) {
        throw new CertificateException(
            "the certificate of "
                + ((X509Certificate) link).getSubjectX500Principal()
                + " is revoked");
      }
    }
  }

  /** When the certificates that this node presents to its peers expire, and when their CAs do. */
  public Stream<Expiry> expiries() {
    return contents.get().expiries().stream();
  }

  public OwnCertificate own() {
    return contents.get().own();
  }

  List<X509Certificate> cas() {
    return contents.get().cas();
  }

  @Override
  public String toString() {
    return settings.own().certificate().toAbsolutePath().toString();
  }

  private synchronized Contexts currentContexts() {
    Contents now = contents.get();
    if (!contexts.source().equals(now)) {
      contexts = contexts(now);
    }
    return contexts;
  }

  private Contexts contexts(Contents contents) {
    TrustManager trust =
        settings.peers() == Peers.ANYONE
            ? InsecureTrustManagerFactory.INSTANCE.getTrustManagers()[0]
            : new PeerAddresses(SslContexts.trust(contents.cas()), settings.addresses());
    return new Contexts(
        contents,
        SslContexts.create(contents::own, trust),
        SslContexts.create(contents::client, trust));
  }
}
