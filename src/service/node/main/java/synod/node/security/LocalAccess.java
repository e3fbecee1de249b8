package synod.node.security;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import synod.node.security.TlsSettings.Identity;

/**
 * The files that local tools need in order to call the nodes over HTTP. The tools must run as the
 * same OS user as the nodes. The paths come from the nodes' configuration, and the files are read
 * on demand.
 *
 * @param ca the CA of the nodes' certificates; empty without TLS
 * @param identity the client certificate to present, if any
 * @param tokensFile empty if the nodes need no token
 */
public record LocalAccess(
    Optional<Path> ca, Optional<Identity> identity, Optional<Path> tokensFile) {
  /** Access to nodes that use neither TLS nor tokens. */
  public static final LocalAccess OPEN =
      new LocalAccess(Optional.empty(), Optional.empty(), Optional.empty());

  /** The TLS context that trusts the nodes; empty without TLS. */
  public Optional<SSLContext> trust() throws IOException {
    return ca.isPresent() ? Optional.of(Tls.trusting(ca.get(), identity)) : Optional.empty();
  }

  /**
   * Returns a token, preferably with write permission, or empty if the nodes need no token.
   *
   * @throws IOException if the file is unreadable or insecure; the message names it and says why
   */
  public Optional<String> token() throws IOException {
    return tokensFile.isPresent()
        ? Optional.of(AccessTokens.first(tokensFile.get(), Permission.WRITE))
        : Optional.empty();
  }
}
