package synod.platform.io;

import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * A certificate that this process presents, with its private key.
 *
 * @param chain the certificate, followed by its intermediate CAs
 */
public record OwnCertificate(Path file, List<X509Certificate> chain, PrivateKey key) {
  @Override
  public String toString() {
    return file.toString();
  }
}
