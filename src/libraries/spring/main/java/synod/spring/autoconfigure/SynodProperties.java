package synod.spring.autoconfigure;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The {@code synod.*} properties. The parameter comments become the descriptions that IDEs show, so
 * they are plain text. Unknown properties are refused, so that a misspelled name is noticed.
 *
 * @param keyPrefix Prefix of the starter's keys, and of the names of its locks and its election.
 *     Applications that share a cluster but not their locks need different prefixes.
 * @param developmentNode Whether to run a private single node if no cluster is configured. By
 *     default, it runs only in tests and with Spring's development tools.
 */
@ConfigurationProperties(prefix = "synod", ignoreUnknownFields = false)
public record SynodProperties(
    @Nullable Client client,
    @DefaultValue Replica replica,
    @DefaultValue Election election,
    @DefaultValue Locks locks,
    @DefaultValue("spring/") String keyPrefix,
    @Nullable Boolean developmentNode) {

  public SynodProperties {
    require(
        client == null || replica.isAlone(),
        "synod.client connects to a cluster and synod.replica embeds a member; set only one");
  }

  /** Returns the key that the startup check and the health indicator read. It need not exist. */
  String healthKey() {
    return keyPrefix + "health";
  }

  /**
   * The connection to a cluster that runs elsewhere.
   *
   * @param endpoints Client addresses of one or more nodes, as HOST:PORT. The client discovers the
   *     other nodes.
   * @param token Bearer token, if the nodes require one.
   * @param username User to log in as, instead of a token.
   * @param password Password of that user.
   * @param sslBundle Name of the SSL bundle that trusts the nodes' CA. Turns TLS on. The bundle's
   *     keystore, if any, holds the client certificate.
   * @param requestTimeout Timeout of one operation, including its retries.
   * @param startupTimeout Time within which a node must answer at startup. With 0, the application
   *     starts without checking the endpoints, certificates and credentials.
   */
  public record Client(
      @DefaultValue List<String> endpoints,
      @Nullable String token,
      @Nullable String username,
      @Nullable String password,
      @Nullable String sslBundle,
      @DefaultValue("5s") Duration requestTimeout,
      @DefaultValue("10s") Duration startupTimeout) {
    public Client {
      require(!startupTimeout.isNegative(), "synod.client.startup-timeout must not be negative");
      require(!endpoints.isEmpty(), "synod.client.endpoints must name a node, as HOST:PORT");
      require(
          (username == null) == (password == null),
          "synod.client.username and synod.client.password must be set together");
    }

    /** Omits the credentials, so that the result is safe to log. */
    @Override
    public String toString() {
      return endpoints.toString();
    }
  }

  /**
   * The replica inside this application.
   *
   * @param name Name of this instance's replica, which is one of the members. A test that omits it
   *     gets a private node instead of a member.
   * @param members All replicas by name, as HOST:PEER_PORT:CLIENT_PORT. Must be the same in all
   *     instances.
   * @param allowed Patterns of the form NAME@HOST:PEER_PORT for members that may join later, in
   *     which * matches any characters except a period. The cluster can then grow without a
   *     restart.
   * @param dataDirectory Directory for durable state. The replica uses the subdirectory with its
   *     name. Required with members; a development node defaults to a temporary directory.
   * @param clusterName Name of the cluster. Replicas with different cluster names refuse each
   *     other.
   * @param serveClients Whether to serve the HTTP API, the live page and etcd's API on this
   *     member's client port.
   * @param settings Further settings from Synod's application.conf, without the prefix "synod.".
   * @param settingsFile HOCON file with further settings. It may define synod.cluster instead of
   *     the members.
   */
  public record Replica(
      @Nullable String name,
      @DefaultValue Map<String, String> members,
      @DefaultValue List<String> allowed,
      @Nullable Path dataDirectory,
      @Nullable String clusterName,
      @DefaultValue("false") boolean serveClients,
      @DefaultValue Map<String, String> settings,
      @Nullable Path settingsFile) {
    public Replica {
      if (name != null && (!members.isEmpty() || settingsFile != null)) {
        require(
            members.isEmpty() || members.containsKey(name),
            "synod.replica.name is " + name + ", but the members are " + members.keySet());
        require(
            dataDirectory != null,
            "synod.replica.data-directory must name a directory that survives restarts");
      }
    }

    /** Whether no cluster is configured, so that the replica is a single development node. */
    boolean isAlone() {
      return members.isEmpty() && settingsFile == null;
    }
  }

  /**
   * The leader election among the application's instances.
   *
   * @param name Name of the election, which is also the role in Spring Integration's leader events.
   *     Without this property the application takes part in no election.
   * @param ttl Time for which leadership outlasts a crashed or paused leader. At least four times
   *     the cluster's maximum election timeout.
   */
  public record Election(@Nullable String name, @DefaultValue("10s") Duration ttl) {
    public Election {
      require(name == null || !name.isBlank(), "synod.election.name must not be empty");
    }
  }

  /**
   * The locks of Spring Integration's lock registry.
   *
   * @param ttl Time for which a lock outlasts a crashed or paused holder. At least four times the
   *     cluster's maximum election timeout.
   */
  public record Locks(@DefaultValue("10s") Duration ttl) {}

  private static void require(boolean holds, String message) {
    if (!holds) {
      throw new IllegalArgumentException(message);
    }
  }
}
