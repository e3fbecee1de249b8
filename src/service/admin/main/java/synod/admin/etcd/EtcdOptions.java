package synod.admin.etcd;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import synod.access.serving.PublishedMembers;
import synod.net.Http2Options;
import synod.net.Listener;

/**
 * Options of the etcd API for a node that is configured with etcd's flags instead of the cluster
 * configuration.
 *
 * @param listeners the addresses to listen on, and the services offered at each address
 * @param clientUrls the URLs advertised to clients of all nodes; empty to use the address in the
 *     configuration
 * @param certificatesNameUsers whether the common name in a client certificate is a user name
 * @param http2 the settings of the connections
 * @param progressInterval interval between progress notifications on an idle watch
 */
public record EtcdOptions(
    List<Listener> listeners,
    List<String> clientUrls,
    boolean certificatesNameUsers,
    Http2Options http2,
    Duration progressInterval) {

  public static final Duration PROGRESS_INTERVAL = Duration.ofMinutes(10);

  /** The options of a node that takes all settings from the cluster configuration. */
  public static final EtcdOptions CONFIGURED =
      new EtcdOptions(List.of(), List.of(), true, Http2Options.DEFAULT, PROGRESS_INTERVAL);

  /**
   * Returns the client URLs to publish, or empty if they are derived from the cluster
   * configuration.
   */
  public Optional<PublishedMembers.Attributes> attributes() {
    return clientUrls.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new PublishedMembers.Attributes(
                clientUrls,
                listeners.stream().anyMatch(each -> each.services().equals(Listener.ALL))));
  }
}
