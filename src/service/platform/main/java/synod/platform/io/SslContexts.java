package synod.platform.io;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Creates TLS contexts from {@link PemFiles}, which the JDK cannot do by itself. An {@link
 * IOException} names the file that cannot be used, and says why.
 */
public final class SslContexts {
  private SslContexts() {}

  /** Returns a client's context that trusts only the CAs in a file, and has no certificate. */
  public static SSLContext forClient(Path ca) throws IOException {
    return create(null, trust(PemFiles.cas(ca)));
  }

  /** Like {@link #forClient(Path)}, with a certificate. */
  public static SSLContext forClient(Path ca, Path certificate, Path key) throws IOException {
    // Like etcdctl, accept keys that others may read, such as the files of a Kubernetes Secret.
    OwnCertificate own = PemFiles.withKey(certificate, PemFiles.chain(certificate), key, true);
    return create(() -> own, trust(PemFiles.cas(ca)));
  }

  /**
   * Creates a context from credentials that have been read.
   *
   * @param own supplies the certificate of each new handshake; null for none
   */
  public static SSLContext create(@Nullable Supplier<OwnCertificate> own, TrustManager trust) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      KeyManager[] keys = own == null ? null : new KeyManager[] {new PresentedKeys(own)};
      context.init(keys, new TrustManager[] {trust}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not support TLS", e);
    }
  }

  /** Returns a trust manager that accepts only the certificates of these CAs. */
  public static X509ExtendedTrustManager trust(List<X509Certificate> cas) {
    try {
      KeyStore trusted = KeyStore.getInstance("PKCS12");
      trusted.load(null, null);
      for (X509Certificate ca : cas) {
        trusted.setCertificateEntry("ca" + trusted.size(), ca);
      }
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(trusted);
      return new AnyKeyUsage((X509ExtendedTrustManager) trust.getTrustManagers()[0]);
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("this JVM does not support X.509 certificates", e);
    }
  }
}
