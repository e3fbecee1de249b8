package synod.etcd;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import synod.node.Tls;

/**
 * How a node serves clients of etcd, where that is told by etcd's flags instead of the cluster's
 * configuration.
 *
 * @param name of this member for clients; the other nodes are told. Empty for the node's name
 * @param listeners where it listens and what it serves there
 * @param clientUrls at which clients reach it; the other nodes are told. None for the address in
 *     the configuration
 * @param tls for the listeners with https
 * @param maxStreams limit on the calls of one connection
 * @param progressInterval after which a watch without changes is told how far it is
 */
public record EtcdOptions(
    String name,
    List<Listener> listeners,
    List<String> clientUrls,
    Optional<ClientTls> tls,
    long maxStreams,
    Duration progressInterval) {

  /** Kubernetes watches hundreds of things over one connection. */
  public static final long MAX_STREAMS = 4_000;

  public static final Duration PROGRESS_INTERVAL = Duration.ofMinutes(10);

  /** Everything as the cluster's configuration says. */
  static final EtcdOptions CONFIGURED =
      new EtcdOptions("", List.of(), List.of(), Optional.empty(), MAX_STREAMS, PROGRESS_INTERVAL);

  private static final String ROLES = "akka.cluster.roles";

  /** What an Akka role begins with that is one of a node's clientUrls. */
  private static final String URL_ROLE = "etcd-client-url=";

  /** What an Akka role begins with that is the name. */
  private static final String NAME_ROLE = "etcd-name=";

  /**
   * Tells the other nodes the name and the clientUrls, as roles of this node in the Akka cluster.
   *
   * @param akka the node's actor system's configuration
   */
  public Config announcedIn(Config akka) {
    List<String> roles = new ArrayList<>(akka.getStringList(ROLES));
    roles.add(NAME_ROLE + name);
    clientUrls.forEach(url -> roles.add(URL_ROLE + url));
    return akka.withValue(ROLES, ConfigValueFactory.fromIterable(roles));
  }

  /** The URL that an Akka role stands for, if it does. */
  static Optional<String> urlOf(String role) {
    return after(URL_ROLE, role);
  }

  /** The name that an Akka role stands for, if it does. */
  static Optional<String> nameOf(String role) {
    return after(NAME_ROLE, role);
  }

  private static Optional<String> after(String beginning, String role) {
    return role.startsWith(beginning)
        ? Optional.of(role.substring(beginning.length()))
        : Optional.empty();
  }

  /**
   * Certificates in PEM files.
   *
   * @param authority of the clients' certificates; none if they need no certificate
   * @param nameUsers whether a client's certificate says which user it is
   * @param revoked list of revoked client certificates, if there is one
   * @param ciphers that are allowed; none for Java's own choice
   */
  public record ClientTls(
      Path certificate,
      Path key,
      Optional<Path> authority,
      boolean nameUsers,
      Optional<Path> revoked,
      Set<String> ciphers) {

    void applyTo(HttpServerOptions options) {
      options
          .setSsl(true)
          .setEnabledSecureTransportProtocols(Tls.versionsOverHttp())
          // Handshakes of many clients don't keep others waiting.
          .setSslEngineOptions(new JdkSSLEngineOptions().setUseWorkerThread(true))
          .setKeyCertOptions(
              new PemKeyCertOptions()
                  .setCertPath(certificate.toString())
                  .setKeyPath(key.toString()));
      authority.ifPresent(
          file ->
              options
                  .setTrustOptions(new PemTrustOptions().addCertPath(file.toString()))
                  .setClientAuth(ClientAuth.REQUIRED));
      revoked.ifPresent(file -> options.addCrlPath(file.toString()));
      ciphers.forEach(options::addEnabledCipherSuite);
    }
  }
}
