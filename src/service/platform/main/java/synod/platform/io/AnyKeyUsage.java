package synod.platform.io;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Ignores the key usage of the other side's own certificate, as etcd does. Many guides for
 * Kubernetes omit {@code digitalSignature}, which the JDK demands. All other checks are the JDK's,
 * including those of the extended key usage and of the CAs' key usage. Thread-safe.
 */
public final class AnyKeyUsage extends X509ExtendedTrustManager {
  private final X509ExtendedTrustManager jdk;

  AnyKeyUsage(X509ExtendedTrustManager jdk) {
    this.jdk = jdk;
  }

  /** Returns whether a certificate has a key usage that lacks {@code digitalSignature}. */
  public static boolean isNeededBy(X509Certificate certificate) {
    boolean[] usage = certificate.getKeyUsage();
    return usage != null && !usage[0];
  }

  private static X509Certificate[] relaxed(X509Certificate[] chain) {
    X509Certificate[] copy = chain.clone();
    if (chain.length > 0 && isNeededBy(chain[0])) {
      copy[0] = new WithoutKeyUsage(chain[0]);
    }
    return copy;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    jdk.checkClientTrusted(relaxed(chain), type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    jdk.checkClientTrusted(relaxed(chain), type, socket);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    jdk.checkClientTrusted(relaxed(chain), type, engine);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    jdk.checkServerTrusted(relaxed(chain), type);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    jdk.checkServerTrusted(relaxed(chain), type, socket);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    jdk.checkServerTrusted(relaxed(chain), type, engine);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return jdk.getAcceptedIssuers();
  }
}
