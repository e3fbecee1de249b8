package synod.node.security;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * HTTP access to the nodes for programs of the same machine and user, from the nodes' own
 * configuration. Reads the files only when their contents are needed.
 *
 * @param ca the certificate authority of the nodes' certificates; empty without TLS
 * @param tokensFile empty if the nodes need no token
 */
public record LocalAccess(Optional<Path> ca, Optional<Path> tokensFile) {
  /** For nodes without TLS and tokens. */
  public static final LocalAccess OPEN = new LocalAccess(Optional.empty(), Optional.empty());

  /** The TLS context that trusts the nodes; empty without TLS. */
  public Optional<SSLContext> trust() throws IOException {
    return ca.isPresent() ? Optional.of(Tls.trusting(ca.get())) : Optional.empty();
  }

  /**
   * A token that may write, if there is one. Empty if the nodes need no token.
   *
   * @throws IOException if the file can't or mustn't be read; the message names it and says why
   */
  public Optional<String> token() throws IOException {
    return tokensFile.isPresent()
        ? Optional.of(AccessTokens.first(tokensFile.get(), Permission.WRITE))
        : Optional.empty();
  }
}
