package synod.torture.machine;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import synod.cli.io.CommandFailedException;
import synod.node.security.Tls;
import synod.platform.concurrent.Causes;

/**
 * The certificate authority (CA) of one run, created by {@code scripts/certs}. It signs the nodes'
 * certificates and is the only CA that clients trust. Thread-safe.
 */
final class CertificateAuthority {
  private static final String CLOCK = "authority";

  /**
   * Backdates the certificates, so that they are valid even on nodes whose clocks are a day behind.
   */
  private static final long SECONDS_AHEAD = -2 * 86_400;

  /**
   * Certificates are valid for as long as the CA, because a clock may repeatedly jump up to 60 days
   * ahead.
   */
  private static final int DAYS = 3_650;

  private final Path directory;
  private final Optional<Clocks> clocks;
  private final SSLContext trust;

  /**
   * Creates the CA and a certificate for each node.
   *
   * @param nodes names and addresses, such as {@code n1=10.0.0.1}
   * @param clocks the nodes' clocks, if they can be set
   * @throws CommandFailedException with the reason for a failure
   */
  CertificateAuthority(Path directory, List<String> nodes, Optional<Clocks> clocks) {
    this.directory = directory;
    this.clocks = clocks;
    certify(nodes);
    try {
      trust = Tls.trusting(certificate());
    } catch (IOException e) {
      throw new CommandFailedException(Causes.message(e), e);
    }
  }

  /** Creates certificates for more nodes, which are given as for the constructor. */
  void certify(List<String> nodes) {
    List<String> command = new ArrayList<>();
    clocks.ifPresent(
        set -> {
          set.set(CLOCK, SECONDS_AHEAD);
          command.addAll(set.commandPrefix(CLOCK));
        });
    command.add(Shell.script("certs"));
    command.addAll(List.of("--dir", directory.toString(), "--days", Integer.toString(DAYS)));
    command.addAll(nodes);
    Shell.run(command);
  }

  /** The nodes' settings, in the format of {@code application.conf}. */
  String settings() {
    return """
    synod.security.tls { certificate = "%1$s/{node}.crt", key = "%1$s/{node}.key", ca = "%1$s/ca.crt" }
    """
        .formatted(directory);
  }

  /** The file with the CA's certificate. */
  Path certificate() {
    return directory.resolve("ca.crt");
  }

  /** A TLS context that trusts this CA, for HTTP clients. */
  SSLContext trust() {
    return trust;
  }

  /**
   * Starts TLS on a connection to a node. Any bytes that the underlying connection receives
   * afterwards are part of a response.
   *
   * @param protocols the application protocols to offer, if any
   * @return the TLS socket; the JDK closes the connection when this socket is garbage collected
   */
  Socket encrypted(Socket connection, String... protocols) throws IOException {
    String host = connection.getInetAddress().getHostAddress();
    SSLSocket socket =
        (SSLSocket)
            trust.getSocketFactory().createSocket(connection, host, connection.getPort(), true);
    // Use TLS 1.2, because a TLS 1.3 server sends session tickets after the handshake.
    socket.setEnabledProtocols(new String[] {"TLSv1.2"});
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setApplicationProtocols(protocols);
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }
}
