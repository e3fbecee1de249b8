package synod.cli.etcd;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import synod.cli.io.CommandFailedException;
import synod.membership.Hosts;
import synod.node.maintenance.CredentialRenewal;
import synod.platform.concurrent.Causes;
import synod.storage.file.DurableFiles;

/**
 * Generates the certificates for {@code --auto-tls} and {@code --peer-auto-tls}. Java has no API
 * that creates a certificate, so this class runs the runtime's {@code keytool}.
 */
final class SelfSignedCertificate {
  /** The alias and password of the temporary key store, which only its owner can read. */
  private static final String NAME = "synod-auto-tls";

  private SelfSignedCertificate() {}

  /**
   * Writes a certificate and its key to the file, unless the file already contains a certificate
   * that is not yet due for renewal.
   *
   * @throws CommandFailedException if the certificate cannot be generated
   */
  static void provide(Path file, List<String> hosts, int years) {
    try {
      if (!Files.exists(file) || isDue(file)) {
        // Only the data directory is known to be writable. A killed start may leave files there.
        Path directory = file.resolveSibling(file.getFileName() + ".keytool");
        DurableFiles.deleteTree(directory);
        DurableFiles.createDirectories(directory);
        String pem;
        try {
          pem = generate(directory.resolve("keys"), hosts, years);
        } finally {
          DurableFiles.deleteTree(directory);
        }
        DurableFiles.replace(file, pem);
      }
    } catch (IOException | GeneralSecurityException e) {
      throw new CommandFailedException(file + " cannot be generated: " + Causes.message(e), e);
    }
  }

  private static boolean isDue(Path file) throws IOException, GeneralSecurityException {
    try (InputStream pem = Files.newInputStream(file)) {
      var certificate =
          (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(pem);
      return CredentialRenewal.isDue(certificate.getNotAfter().toInstant(), Instant.now());
    }
  }

  private static String generate(Path store, List<String> hosts, int years)
      throws IOException, GeneralSecurityException {
    StringBuilder names = new StringBuilder("san=dns:localhost");
    for (String host : hosts.stream().map(Hosts::bare).toList()) {
      boolean isAddress = NetUtil.createByteArrayFromIpAddressString(host) != null;
      names.append(isAddress ? ",ip:" : ",dns:").append(host);
    }
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of("-genkeypair", "-keyalg", "EC", "-groupname", "secp256r1"));
    command.addAll(List.of("-alias", NAME, "-dname", "CN=" + NAME, "-ext", names.toString()));
    command.addAll(List.of("-validity", Integer.toString(365 * years)));
    command.addAll(List.of("-keystore", store.toString(), "-storepass", NAME));
    Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (keytool.onExit().join().exitValue() != 0) {
      throw new IOException(output.strip());
    }
    KeyStore keys = KeyStore.getInstance(store.toFile(), NAME.toCharArray());
    return pem("CERTIFICATE", keys.getCertificate(NAME).getEncoded())
        + pem("PRIVATE KEY", keys.getKey(NAME, NAME.toCharArray()).getEncoded());
  }

  private static String pem(String label, byte[] der) {
    String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
  }
}
