package synod.node.security;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
  private static final String AKKA = "akka.remote.artery.ssl.synod.";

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

  /** Returns these settings in the form in which {@link ReloadingSslEngines} receives them. */
  Map<String, Object> forAkka() {
    Map<String, Object> settings = new HashMap<>();
    settings.put("akka.remote.artery.transport", "tls-tcp");
    settings.put("akka.remote.artery.ssl.ssl-engine-provider", ReloadingSslEngines.class.getName());
    settings.put(AKKA + "own", paths(own));
    client.ifPresent(identity -> settings.put(AKKA + "client", paths(identity)));
    settings.put(AKKA + "ca", ca.toAbsolutePath().toString());
    crl.ifPresent(file -> settings.put(AKKA + "crl", file.toAbsolutePath().toString()));
    settings.put(AKKA + "peers", peers.name());
    settings.put(AKKA + "addresses", addresses.name());
    settings.put(AKKA + "common-names", names.commonNames());
    settings.put(AKKA + "hosts", names.hosts());
    settings.put(AKKA + "allow-open-key-file", keyMayBeOpen);
    return settings;
  }

  /** The inverse of {@link #forAkka}. */
  static TlsSettings ofAkka(Config config) {
    return new TlsSettings(
        identity(config.getStringList(AKKA + "own")),
        Optional.of(AKKA + "client")
            .filter(config::hasPath)
            .map(path -> identity(config.getStringList(path))),
        Path.of(config.getString(AKKA + "ca")),
        Optional.of(AKKA + "crl").filter(config::hasPath).map(config::getString).map(Path::of),
        config.getEnum(Peers.class, AKKA + "peers"),
        config.getEnum(AddressCheck.class, AKKA + "addresses"),
        new AllowedNames(
            config.getStringList(AKKA + "common-names"), config.getStringList(AKKA + "hosts")),
        config.getBoolean(AKKA + "allow-open-key-file"));
  }

  private static List<String> paths(Identity identity) {
    return List.of(
        identity.certificate.toAbsolutePath().toString(), identity.key.toAbsolutePath().toString());
  }

  private static Identity identity(List<String> paths) {
    return new Identity(Path.of(paths.get(0)), Path.of(paths.get(1)));
  }
}
