package synod.etcd.admin;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import synod.etcd.rpc.Listener;

/**
 * Options of the etcd API for a node that is configured with etcd's flags instead of the cluster
 * configuration.
 *
 * @param name the member name shown to clients and announced to the other nodes; empty to use the
 *     node's name
 * @param listeners the addresses to listen on, and the services offered at each address
 * @param clientUrls the URLs advertised to clients and announced to the other nodes; empty to use
 *     the address in the configuration
 * @param certificatesNameUsers whether the common name in a client certificate is a user name
 * @param maxStreams maximum number of concurrent calls per connection
 * @param progressInterval interval between progress notifications on an idle watch
 */
public record EtcdOptions(
    String name,
    List<Listener> listeners,
    List<String> clientUrls,
    boolean certificatesNameUsers,
    long maxStreams,
    Duration progressInterval) {

  /** By default, the number of streams per connection is limited only by the node's memory. */
  public static final long MAX_STREAMS = Long.MAX_VALUE;

  public static final Duration PROGRESS_INTERVAL = Duration.ofMinutes(10);

  /** The options of a node that takes all settings from the cluster configuration. */
  public static final EtcdOptions CONFIGURED =
      new EtcdOptions("", List.of(), List.of(), true, MAX_STREAMS, PROGRESS_INTERVAL);

  private static final String ROLES = "akka.cluster.roles";

  /** Prefix of the Akka roles that carry a node's client URLs. */
  private static final String URL_ROLE = "etcd-client-url=";

  /** Prefix of the Akka role that carries the member name. */
  private static final String NAME_ROLE = "etcd-name=";

  /**
   * Adds the name and the client URLs to this node's Akka cluster roles, which announces them to
   * the other nodes.
   *
   * @param akka the configuration of the node's actor system
   */
  public Config announcedIn(Config akka) {
    List<String> roles = new ArrayList<>(akka.getStringList(ROLES));
    roles.add(NAME_ROLE + name);
    clientUrls.forEach(url -> roles.add(URL_ROLE + url));
    return akka.withValue(ROLES, ConfigValueFactory.fromIterable(roles));
  }

  /** The client URL encoded in an Akka role, if any. */
  static Optional<String> urlOf(String role) {
    return after(URL_ROLE, role);
  }

  /** The member name encoded in an Akka role, if any. */
  static Optional<String> nameOf(String role) {
    return after(NAME_ROLE, role);
  }

  private static Optional<String> after(String beginning, String role) {
    return role.startsWith(beginning)
        ? Optional.of(role.substring(beginning.length()))
        : Optional.empty();
  }
}
