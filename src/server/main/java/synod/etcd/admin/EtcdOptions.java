package synod.etcd.admin;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import synod.etcd.rpc.Listener;

/**
 * How a node serves clients of etcd, where that is told by etcd's flags instead of the cluster's
 * configuration.
 *
 * @param name of this member for clients; the other nodes are told. Empty for the node's name
 * @param listeners where it listens and what it serves there
 * @param clientUrls at which clients reach it; the other nodes are told. None for the address in
 *     the configuration
 * @param certificatesNameUsers whether the common name in a client's certificate is a user name
 * @param maxStreams limit on the calls of one connection
 * @param progressInterval after which a watch without changes is told how far it is
 */
public record EtcdOptions(
    String name,
    List<Listener> listeners,
    List<String> clientUrls,
    boolean certificatesNameUsers,
    long maxStreams,
    Duration progressInterval) {

  /** Kubernetes watches hundreds of things over one connection. */
  public static final long MAX_STREAMS = 4_000;

  public static final Duration PROGRESS_INTERVAL = Duration.ofMinutes(10);

  /** Everything as the cluster's configuration says. */
  public static final EtcdOptions CONFIGURED =
      new EtcdOptions("", List.of(), List.of(), true, MAX_STREAMS, PROGRESS_INTERVAL);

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
}
