package synod.testsupport;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/**
 * Creates test certificates. Valid certificates come from {@code scripts/certs}, and special cases
 * are created with openssl.
 */
public record Certificates(Path directory) {
  private static final String NODE = "subjectAltName=DNS:synod-cluster,IP:127.0.0.1";

  /** A program's exit code and output. */
  public record Ended(int exitCode, String said) {}

  /** Creates certificates, and a CA in this directory if there is none yet. */
  public static Certificates make(Path directory, String... names) {
    Ended ended = certs(directory, names);
    assertThat(ended.exitCode()).as(ended.said()).isZero();
    return new Certificates(directory);
  }

  public static Ended certs(Path directory, String... arguments) {
    List<String> command =
        new ArrayList<>(
            List.of(Repository.path("scripts/certs").toString(), "--dir", directory.toString()));
    command.addAll(List.of(arguments));
    return run(command);
  }

  public Path ca() {
    return directory.resolve("ca.crt");
  }

  public Path certificate(String name) {
    return directory.resolve(name + ".crt");
  }

  public Path key(String name) {
    return directory.resolve(name + ".key");
  }

  /**
   * Replaces a certificate with an expired certificate, which {@code scripts/certs} cannot create.
   */
  public void expire(String name) throws IOException {
    issue(name, -1, NODE);
  }

  /** Creates a certificate with an RSA key, which {@code scripts/certs} cannot create. */
  public void makeWithRsaKey(String name) throws IOException {
    issue(name, "RSA", NODE);
  }

  /**
   * Creates a certificate as another CA would, with the name as its common name.
   *
   * @param algorithm the key's algorithm, such as RSA or ED25519
   * @param extensions in the format of openssl, one per line
   */
  public void issue(String name, String algorithm, String extensions) throws IOException {
    openssl("genpkey", "-algorithm", algorithm, "-out", key(name).toString());
    issue(name, 1, extensions);
  }

  private void issue(String name, int days, String lines) throws IOException {
    Path request = directory.resolve(name + ".csr");
    Path extensions = Files.writeString(directory.resolve(name + ".ext"), lines + "\n");
    openssl(
        "req",
        "-new",
        "-key",
        key(name).toString(),
        "-subj",
        "/CN=" + name,
        "-out",
        request.toString());
    openssl(
        "x509",
        "-req",
        "-in",
        request.toString(),
        "-CA",
        ca().toString(),
        "-CAkey",
        directory.resolve("ca.key").toString(),
        "-days",
        Integer.toString(days),
        "-extfile",
        extensions.toString(),
        "-out",
        certificate(name).toString());
  }

  /** Revokes the named certificates, and writes the CA's revocation list. */
  public Path revoke(String... names) throws IOException {
    Path index = Files.write(directory.resolve("index"), new byte[0], CREATE, APPEND);
    String settings =
        "[ca]\ndefault_ca=c\n[c]\ndatabase=%s\ndefault_md=sha256\ndefault_crl_days=2\ncertificate=%s\nprivate_key=%s\n"
            .formatted(index, ca(), directory.resolve("ca.key"));
    String config = Files.writeString(directory.resolve("ca.cnf"), settings).toString();
    for (String name : names) {
      openssl("ca", "-config", config, "-revoke", certificate(name).toString());
    }
    Path list = directory.resolve("crl");
    openssl("ca", "-config", config, "-gencrl", "-out", list.toString());
    return list;
  }

  /** Returns an unstarted HTTPS server that presents the named certificate. */
  public HttpsServer server(String name, InetSocketAddress address)
      throws IOException, GeneralSecurityException {
    Path bundle = directory.resolve(name + ".p12");
    String password = "test";
    openssl(
        "pkcs12",
        "-export",
        "-in",
        certificate(name).toString(),
        "-inkey",
        key(name).toString(),
        "-out",
        bundle.toString(),
        "-passout",
        "pass:" + password);
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(
        KeyStore.getInstance(bundle.toFile(), password.toCharArray()), password.toCharArray());
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    HttpsServer server = HttpsServer.create(address, 0);
    server.setHttpsConfigurator(new HttpsConfigurator(context));
    return server;
  }

  /** Returns the TLS settings for a node that uses these certificates. */
  public String settings() {
    return """
    synod.security.tls { certificate = "%1$s/{node}.crt", key = "%1$s/{node}.key", ca = "%1$s/ca.crt" }
    """
        .formatted(directory);
  }

  public static void openssl(String... arguments) {
    List<String> command = new ArrayList<>(List.of("openssl"));
    command.addAll(List.of(arguments));
    Ended ended = run(command);
    assertThat(ended.exitCode()).as(ended.said()).isZero();
  }

  private static Ended run(List<String> command) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      process.getOutputStream().close();
      String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return new Ended(process.waitFor(), said);
    } catch (IOException e) {
      throw new AssertionError(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }
}
