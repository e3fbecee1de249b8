package synod.node.security;

import akka.remote.artery.tcp.ssl.PeerSubjectVerifier;
import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import scala.Option;
import synod.wire.Encryption;

/**
 * Mutual TLS between nodes: a certificate, its private key, and the trusted CAs, all in PEM files.
 * The files are accepted only if they match each other and are valid now. Thread-safe.
 */
public final class Tls implements Encryption {
  private static final String AKKA = "akka.remote.artery.ssl.";

  /** The peer protocol. Older TLS versions are unnecessary because all peers run Synod. */
  private static final String BETWEEN_NODES = "TLSv1.3";

  private static final List<String> CIPHERS_BETWEEN_NODES =
      List.of("TLS_AES_256_GCM_SHA384", "TLS_AES_128_GCM_SHA256");

  /** Extended key usages (RFC 5280). */
  private static final String FOR_SERVERS = "1.3.6.1.5.5.7.3.1";

  private static final String FOR_ANYTHING = "2.5.29.37.0";

  private record Contents(OwnCertificate own, List<X509Certificate> cas) {}

  private final Path certificateFile;
  private final Path keyFile;
  private final Path caFile;
  private final boolean keyMayBeOpen;
  private final Reloadable<Contents> contents;

  /**
   * The TLS context. It is replaced whenever the files change, so that earlier TLS sessions cannot
   * be resumed.
   */
  private volatile SSLContext context;

  private Tls(Path certificate, Path key, Path ca, boolean keyMayBeOpen) throws IOException {
    certificateFile = certificate.toAbsolutePath();
    keyFile = key.toAbsolutePath();
    caFile = ca.toAbsolutePath();
    this.keyMayBeOpen = keyMayBeOpen;
    contents = new Reloadable<>(certificate, () -> load(certificate, key, ca, keyMayBeOpen));
    context = context(contents.get());
  }

  /**
   * Reads and validates the files.
   *
   * @param certificate the certificate, followed by any intermediate CAs
   * @param key an unencrypted RSA or EC key, accessible only to its owner and group
   * @param ca one or more CA certificates
   * @throws IOException if a file is invalid; the message names it and says why
   */
  public static Tls read(Path certificate, Path key, Path ca) throws IOException {
    return read(certificate, key, ca, false);
  }

  /** Like {@link #read(Path, Path, Path)}, but can accept a key file that all users can access. */
  public static Tls read(Path certificate, Path key, Path ca, boolean keyMayBeOpen)
      throws IOException {
    return new Tls(certificate, key, ca, keyMayBeOpen);
  }

  /**
   * Reloads the files. Changes take effect for new connections.
   *
   * @return whether the files have changed
   * @throws IOException as for {@link #read}; the previous contents then stay in use
   */
  public synchronized boolean renew() throws IOException {
    boolean isNew = contents.renew();
    if (isNew) {
      context = context(contents.get());
    }
    return isNew;
  }

  private static Contents load(Path certificate, Path key, Path ca, boolean keyMayBeOpen)
      throws IOException {
    OwnCertificate own = PemFiles.own(certificate, key, keyMayBeOpen);
    List<X509Certificate> cas = PemFiles.cas(ca);
    if (own.chain().stream().noneMatch(link -> cas.stream().anyMatch(by -> isIssued(link, by)))) {
      throw new IOException(certificate + ": was not issued by a CA in " + ca);
    }
    return new Contents(own, cas);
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
   * @throws IOException if the file can't be used; the message names it and says why
   */
  public static SSLContext trusting(Path ca) throws IOException {
    return context(null, PemFiles.cas(ca));
  }

  /**
   * Returns a client context that trusts only the configured CAs and presents this node's
   * certificate on request.
   */
  public SSLContext client() {
    return context;
  }

  /**
   * Returns Akka settings that require mutual TLS with certificates issued by the CA; see {@link
   * ReloadingSslEngines}.
   */
  public Map<String, Object> akkaSettings() {
    return Map.of(
        "akka.remote.artery.transport",
        "tls-tcp",
        AKKA + "ssl-engine-provider",
        ReloadingSslEngines.class.getName(),
        AKKA + "rotating-keys-engine.cert-file",
        certificateFile.toString(),
        AKKA + "rotating-keys-engine.key-file",
        keyFile.toString(),
        AKKA + "rotating-keys-engine.ca-cert-file",
        caFile.toString(),
        AKKA + "rotating-keys-engine.allow-open-key-file",
        keyMayBeOpen);
  }

  /** Reads the files named in settings that {@link #akkaSettings} produced. */
  static Tls ofAkkaSettings(Config settings) throws IOException {
    Config files = settings.getConfig(AKKA + "rotating-keys-engine");
    return read(
        Path.of(files.getString("cert-file")),
        Path.of(files.getString("key-file")),
        Path.of(files.getString("ca-cert-file")),
        files.getBoolean("allow-open-key-file"));
  }

  /** Creates an engine for one peer connection, on which both sides must present a certificate. */
  @Override
  public SSLEngine engine(String host, int port, boolean isClient) {
    SSLEngine engine = context.createSSLEngine(host, port);
    engine.setUseClientMode(isClient);
    engine.setEnabledProtocols(new String[] {BETWEEN_NODES});
    engine.setEnabledCipherSuites(CIPHERS_BETWEEN_NODES.toArray(String[]::new));
    if (!isClient) {
      engine.setNeedClientAuth(true);
    }
    return engine;
  }

  @Override
  public void check(SSLSession session) throws SSLException {
    Option<Throwable> problem = problemWith(session);
    if (problem.isDefined()) {
      throw new SSLException(problem.get().getMessage(), problem.get());
    }
  }

  /**
   * Returns an error if the peer is not a node of this cluster. The two certificates must share a
   * name. The peer's certificate must also be valid for server authentication, because a user's
   * client certificate may have any name.
   */
  Option<Throwable> problemWith(SSLSession session) {
    try {
      X509Certificate other = (X509Certificate) session.getPeerCertificates()[0];
      List<String> uses = other.getExtendedKeyUsage();
      if (uses != null && !uses.contains(FOR_SERVERS) && !uses.contains(FOR_ANYTHING)) {
        return Option.apply(
            new SSLException(
                "the certificate of "
                    + other.getSubjectX500Principal()
                    + " is not a node certificate"));
      }
    } catch (SSLPeerUnverifiedException | CertificateException e) {
      return Option.apply(e);
    }
    return new PeerSubjectVerifier(own().chain().get(0))
        .verifyClientSession(session.getPeerHost(), session);
  }

  public OwnCertificate own() {
    return contents.get().own();
  }

  List<X509Certificate> cas() {
    return contents.get().cas();
  }

  @Override
  public String toString() {
    return certificateFile.toString();
  }

  static X509TrustManager trust(List<X509Certificate> cas) {
    try {
      KeyStore trusted = KeyStore.getInstance("PKCS12");
      trusted.load(null, null);
      for (X509Certificate ca : cas) {
        trusted.setCertificateEntry("ca" + trusted.size(), ca);
      }
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(trusted);
      return (X509TrustManager) trust.getTrustManagers()[0];
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("this JVM does not support X.509 certificates", e);
    }
  }

  private static SSLContext context(Contents contents) {
    return context(new KeyManager[] {new ReloadingKeys(contents::own)}, contents.cas());
  }

  public static SSLContext context(KeyManager[] keys, List<X509Certificate> cas) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys, new TrustManager[] {trust(cas)}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not support TLS", e);
    }
  }
}
