package synod.node.security;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import synod.platform.io.OwnCertificate;
import synod.platform.io.SslContexts;

/**
 * TLS on the client ports. The certificate, the CAs and the revocation list are reloaded
 * separately, so that one invalid file cannot delay a revocation. Thread-safe.
 */
public final class ClientTls implements X509TrustManager {
  /**
   * The requirements for a TLS handshake.
   *
   * @param requiresCertificate whether clients without a certificate are refused
   * @param protocols the allowed protocols by their Java names, such as {@code TLSv1.3}
   * @param cipherSuites the allowed cipher suites; empty for the JVM's defaults
   * @param names the names that a client's certificate may have
   */
  public record Policy(
      boolean requiresCertificate,
      Set<String> protocols,
      List<String> cipherSuites,
      AllowedNames names) {}

  private final List<Reloadable<?>> files = new ArrayList<>();
  private final Policy policy;
  private final Optional<Path> caFile;
  private final Supplier<OwnCertificate> own;
  private final Supplier<List<X509Certificate>> cas;
  private final Supplier<List<X509CRL>> revocations;

  /** The latest validator, which is expensive to create. Null before the first check. */
  private volatile @Nullable Validator validator;

  private record Validator(List<X509Certificate> cas, X509TrustManager trust) {}

  /** Paths of the client TLS files; null for a file that is not configured. */
  public record Sources(Path certificate, Path key, Path ca, Path crl, boolean keyMayBeOpen) {}

  /**
   * @param node supplies the certificate and the default CAs if no certificate is configured
   */
  public ClientTls(Optional<Tls> node, Sources from, Policy policy) throws IOException {
    this.policy = policy;
    caFile = Optional.ofNullable(from.ca);
    Tls shared = from.certificate == null ? node.orElseThrow() : null;
    own =
        shared != null
            ? shared::own
            : file(
                from.certificate,
                () -> CredentialFiles.own(from.certificate, from.key, from.keyMayBeOpen));
    Supplier<List<X509Certificate>> defaultCas = shared != null ? shared::cas : List::of;
    cas = from.ca == null ? defaultCas : file(from.ca, () -> CredentialFiles.cas(from.ca));
    revocations =
        from.crl == null
            ? List::of
            : file(from.crl, () -> CredentialFiles.revocationLists(from.crl));
  }

  private <T> Supplier<T> file(Path path, Reloadable.Loader<T> loader) throws IOException {
    Reloadable<T> file = new Reloadable<>(path, loader);
    files.add(file);
    return file;
  }

  /** The files that are not shared with {@link Tls}. */
  public List<Reloadable<?>> files() {
    return files;
  }

  public OwnCertificate own() {
    return own.get();
  }

  /** When the certificate expires, and when the clients' CAs do if they have their own file. */
  public Stream<Expiry> expiries() {
    return Stream.concat(
        Stream.of(Expiry.of(own())), caFile.map(file -> Expiry.ofCas(file, cas.get())).stream());
  }

  public Policy policy() {
    return policy;
  }

  /** Whether a CA is available for verifying client certificates. */
  public boolean hasCa() {
    return !cas.get().isEmpty();
  }

  /** Returns an opaque value that changes only when the CAs or revocation lists change. */
  public Object trustVersion() {
    return List.of(cas.get(), revocations.get());
  }

  @Override
  public void checkClientTrusted(X509Certificate[] received, String type)
      throws CertificateException {
    // BoringSSL's sessions keep certificates as bytes until they are read. Reading copies instead
    // keeps them that way, because an unauthenticated client's certificate can take 2 MiB when it
    // is parsed.
    CertificateFactory parser = CertificateFactory.getInstance("X.509");
    X509Certificate[] chain = new X509Certificate[received.length];
    for (int i = 0; i < chain.length; i++) {
      chain[i] =
          (X509Certificate)
              parser.generateCertificate(new ByteArrayInputStream(received[i].getEncoded()));
    }
    KnownAlgorithms.require(chain);
    trust().checkClientTrusted(chain, type);
    Tls.requireNotRevoked(chain, revocations.get());
    policy.names().check(chain[0]);
  }

  private X509TrustManager trust() {
    List<X509Certificate> now = cas.get();
    Validator latest = validator;
    if (latest == null || !latest.cas().equals(now)) {
      latest = new Validator(now, SslContexts.trust(now));
      validator = latest;
    }
    return latest.trust();
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    throw new CertificateException("only certificates of clients are checked here");
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return cas.get().toArray(X509Certificate[]::new);
  }
}
