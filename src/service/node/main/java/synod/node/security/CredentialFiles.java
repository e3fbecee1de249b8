package synod.node.security;

import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.List;
import synod.platform.io.OwnCertificate;
import synod.platform.io.PemFiles;
import synod.platform.io.SecretFile;
import synod.storage.file.ExternalFiles;

/**
 * Reads a node's {@link PemFiles} and {@linkplain SecretFile secrets} as {@link ExternalFiles}, so
 * that the node can name a file that hangs. All methods block.
 */
final class CredentialFiles {
  private CredentialFiles() {}

  static OwnCertificate own(Path certificate, Path key, boolean keyMayBeOpen) throws IOException {
    List<X509Certificate> chain =
        ExternalFiles.access(certificate, () -> PemFiles.chain(certificate));
    return ExternalFiles.access(key, () -> PemFiles.withKey(certificate, chain, key, keyMayBeOpen));
  }

  static List<X509Certificate> cas(Path file) throws IOException {
    return ExternalFiles.access(file, () -> PemFiles.cas(file));
  }

  static List<X509CRL> revocationLists(Path file) throws IOException {
    return ExternalFiles.access(file, () -> PemFiles.revocationLists(file));
  }

  static String secret(Path file) throws IOException {
    return ExternalFiles.access(file, () -> SecretFile.read(file));
  }
}
