package synod.net;

import java.net.URI;
import java.util.Set;

/**
 * An address at which a node accepts clients, and the services that it offers there. Every listener
 * answers etcd's probes. A request for any other service gets 404.
 *
 * @param url {@code http} or {@code https}, with host and port
 */
public record Listener(URI url, Set<Service> services) {
  /** The services offered at a client URL, unless HTTP is served at separate URLs. */
  public static final Set<Service> ALL = Set.of(Service.GRPC, Service.JSON, Service.SYNOD_HTTP);

  /** A group of requests that a listener may serve. */
  public enum Service {
    /** etcd's API over gRPC. */
    GRPC,
    /** etcd's JSON API under {@code /v3}, plus {@code /version}. */
    JSON,
    /** Synod's own HTTP API: {@code /v1}, the live page, health probes and metrics. */
    SYNOD_HTTP,
    /** {@code /metrics} and the health probes, served without authentication. */
    MONITORING
  }

  public Listener {
    services = Set.copyOf(services);
  }

  public boolean hasTls() {
    return url.getScheme().equals("https");
  }
}
