package synod.client.config;

import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * Settings of a client; use {@link #builder}, which has good defaults. An invalid setting is
 * refused with an {@link IllegalArgumentException} that names it.
 *
 * @param nodes the nodes to use; the client picks one, moves to the leader if it is among them, and
 *     stays while that node answers
 * @param findsNodes whether the client asks them for the other nodes of the cluster, and follows
 *     when members change. It needs to reach each at its {@code host} and {@code http-port} of
 *     {@code cluster.conf}
 * @param tls trusts the authority that issued the nodes' certificates; empty for no TLS
 * @param token gives the token to show to the nodes, if they ask for tokens. Called for each
 *     message, on the client's thread, so it must not wait
 * @param user gets a token for his password instead, which the client renews when it ends
 * @param requestTimeout the default timeout of an operation
 * @param attemptTimeout the timeout of one attempt, after which another node is tried; doubles each
 *     time that the node was only slow
 * @param sessionTtl the store closes the client's session after this time without a request
 * @param outstandingMax unfinished operations in the client; further ones are refused as {@link
 *     synod.model.request.Outcome.Reason#OVERLOADED}
 * @param inFlightMax operations in flight at nodes, further ones wait in the client. The default is
 *     a node's default of {@code synod.limits.max-requests-in-flight}; a node refuses more than
 *     that, and the client tries the next one
 * @param batchesInFlightMax messages in flight that no node has started to answer; operations that
 *     arrive meanwhile share the next message
 * @param failoverListener called after each failover, on the client's thread, so it must not block
 */
public record ClientSettings(
    List<Node> nodes,
    boolean findsNodes,
    Optional<SSLContext> tls,
    Optional<Supplier<String>> token,
    Optional<User> user,
    Duration requestTimeout,
    Duration attemptTimeout,
    Duration sessionTtl,
    int outstandingMax,
    int inFlightMax,
    int batchesInFlightMax,
    Consumer<Failover> failoverListener) {

  /**
   * A node's name in {@code cluster.conf}, and its address.
   *
   * @param host without brackets, if it is an IPv6 address
   * @param port of HTTP
   */
  public record Node(String name, String host, int port) {
    public Node {
      Objects.requireNonNull(name, "name");
      host = Objects.requireNonNull(host, "host").replaceAll("^\\[(.*)]$", "$1");
      require(isHost(host), "the host of node " + name + " can't be \"" + host + "\"");
      require(port > 0 && port < 65536, "the port of node " + name + " is " + port);
    }

    /** A node whose name isn't known yet. */
    static Node at(String address) {
      return at(address, address);
    }

    /**
     * @param address {@code HOST:PORT}; an IPv6 address is in brackets
     */
    public static Node at(String name, String address) {
      int colon = address.lastIndexOf(':');
      require(
          colon > 0 && address.substring(colon + 1).matches("[0-9]{1,5}"),
          "an address is HOST:PORT, as in 10.0.0.1:8080, not \"" + address + "\"");
      return new Node(
          name, address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    }

    public boolean hasAddressOf(Node other) {
      return port == other.port && host.equals(other.host);
    }

    private static boolean isHost(String text) {
      try {
        return uri("http", text, 1, "/").getHost() != null;
      } catch (IllegalArgumentException e) {
        return false;
      }
    }

    public URI uri(String scheme, String path) {
      return uri(scheme, host, port, path);
    }

    private static URI uri(String scheme, String host, int port, String path) {
      try {
        return new URI(scheme, null, host, port, path, null, null);
      } catch (URISyntaxException e) {
        throw new IllegalArgumentException(e);
      }
    }
  }

  /** A user of the store, as {@code etcdctl user add} makes them. */
  public record User(String name, String password) {
    public User {
      require(!name.isEmpty() && name.indexOf(':') < 0, "no user is named \"" + name + "\"");
      Objects.requireNonNull(password, "password");
    }

    /** Leaves out the password, for logs. */
    @Override
    public String toString() {
      return name;
    }
  }

  /**
   * A failover: the client left a node for another one, which has answered.
   *
   * @param reason why, for a person
   */
  public record Failover(String from, String to, String reason) {}

  public ClientSettings {
    Objects.requireNonNull(tls, "tls");
    Objects.requireNonNull(token, "token");
    require(token.isEmpty() || user.isEmpty(), "there are both a token and a user");
    Objects.requireNonNull(failoverListener, "failoverListener");
    nodes = List.copyOf(nodes);
    require(!nodes.isEmpty(), "nodes is empty: a client needs at least one");
    Set<String> names = new HashSet<>();
    nodes.forEach(node -> require(names.add(node.name()), "two nodes are named " + node.name()));
    requireMillis(requestTimeout, "requestTimeout");
    requireMillis(attemptTimeout, "attemptTimeout");
    requireMillis(sessionTtl, "sessionTtl");
    require(outstandingMax > 0, "outstandingMax is " + outstandingMax);
    require(inFlightMax > 0, "inFlightMax is " + inFlightMax);
    require(batchesInFlightMax > 0, "batchesInFlightMax is " + batchesInFlightMax);
  }

  /**
   * The settings of a client that finds all nodes by these, of which one must answer at first.
   *
   * @param addresses {@code HOST:PORT}, with the port of HTTP
   */
  public static ClientSettings of(String... addresses) {
    Builder builder = builder();
    List.of(addresses).forEach(builder::address);
    return builder.build();
  }

  public static Builder builder() {
    return new Builder();
  }

  private static void requireMillis(Duration duration, String name) {
    require(duration.toMillis() > 0, name + " is " + duration + ", less than a millisecond");
  }

  private static void require(boolean holds, String message) {
    if (!holds) {
      throw new IllegalArgumentException(message);
    }
  }

  /** Collects the settings; those not set keep their defaults. */
  public static final class Builder {
    private final List<Node> nodes = new ArrayList<>();
    private boolean findsNodes;
    private Optional<SSLContext> tls = Optional.empty();
    private Optional<Supplier<String>> token = Optional.empty();
    private Optional<User> user = Optional.empty();
    private Duration requestTimeout = Duration.ofSeconds(5);
    private Duration attemptTimeout = Duration.ofMillis(600);
    private Duration sessionTtl = Duration.ofMinutes(1);
    private int outstandingMax = 4096;
    private int inFlightMax = 1000;
    private int batchesInFlightMax = 2;
    private Consumer<Failover> failoverListener = failover -> {};

    private Builder() {}

    /**
     * Adds a node by which the client finds the others.
     *
     * @param value {@code HOST:PORT}, with the port of HTTP
     */
    public Builder address(String value) {
      nodes.add(Node.at(value));
      findsNodes = true;
      return this;
    }

    /** Adds a node. If all are added in this way, the client uses no others. */
    public Builder node(String name, String host, int port) {
      nodes.add(new Node(name, host, port));
      return this;
    }

    /** See {@link #tls()}. */
    public Builder tls(SSLContext value) {
      tls = Optional.of(value);
      return this;
    }

    public Builder token(String value) {
      Objects.requireNonNull(value, "token");
      return token(() -> value);
    }

    /** See {@link #token()}; for tokens that change. */
    public Builder token(Supplier<String> value) {
      token = Optional.of(value);
      return this;
    }

    /** Logs in as a user, with his password. Without TLS others may read it on its way. */
    public Builder user(String name, String password) {
      user = Optional.of(new User(name, password));
      return this;
    }

    public Builder requestTimeout(Duration value) {
      requestTimeout = value;
      return this;
    }

    public Builder attemptTimeout(Duration value) {
      attemptTimeout = value;
      return this;
    }

    public Builder sessionTtl(Duration value) {
      sessionTtl = value;
      return this;
    }

    public Builder outstandingMax(int value) {
      outstandingMax = value;
      return this;
    }

    public Builder inFlightMax(int value) {
      inFlightMax = value;
      return this;
    }

    public Builder batchesInFlightMax(int value) {
      batchesInFlightMax = value;
      return this;
    }

    public Builder failoverListener(Consumer<Failover> value) {
      failoverListener = value;
      return this;
    }

    public ClientSettings build() {
      return new ClientSettings(
          nodes,
          findsNodes,
          tls,
          token,
          user,
          requestTimeout,
          attemptTimeout,
          sessionTtl,
          outstandingMax,
          inFlightMax,
          batchesInFlightMax,
          failoverListener);
    }
  }
}
