package synod.node.security;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The files and rules for TLS between nodes, as given in {@code synod.security.tls}.
 *
 * @param own the certificate that the node presents
 * @param client a separate certificate for outgoing connections
 * @param ca the trusted CAs
 * @param crl revocation lists for peer certificates
 * @param keyMayBeOpen whether to accept key files that are accessible to all users
 */
public record TlsSettings(
    Identity own,
    Optional<Identity> client,
    Path ca,
    Optional<Path> crl,
    Peers peers,
    AddressCheck addresses,
    AllowedNames names,
    boolean keyMayBeOpen) {
  /** A certificate, followed by any intermediate CAs, and its unencrypted key. */
  public record Identity(Path certificate, Path key) {}

  /** Which certificates identify a node of the cluster. */
  public enum Peers {
    /**
     * Certificates that are issued by a trusted CA and share a name with the node's own
     * certificate.
     */
    SHARED_NAME,
    /** All node certificates issued by a trusted CA. */
    CA,
    /** Any certificate, or none. Connections are encrypted, but peers are not authenticated. */
    ANYONE
  }

  /** On which connections a peer's certificate must match the peer's address. */
  public enum AddressCheck {
    OFF,
    /** The certificate must be valid for the host to which this node connects. */
    OUTGOING,
    /** The certificate must also be valid for the address from which a peer connects. */
    BOTH
  }
}
