package synod.client.config;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import synod.platform.concurrent.Causes;
import synod.platform.io.SslContexts;

/**
 * Immutable client settings. Use {@link #builder} to start from the defaults. An invalid setting
 * causes an {@link IllegalArgumentException} that names it. Durations must be at least one
 * millisecond, and limits must be positive.
 */
public final class ClientSettings {
  static {
    // Netty would register a listener with the flight recorder, which keeps an undeployed
    // application in memory. Every use of Netty follows this class's initialization. The build
    // renames the property along with the client's Netty, so the application's is not affected.
    System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
  }

  /** A URL that has only a scheme, a host and a port. */
  private static final Pattern URL = Pattern.compile("(?i)(https?)://([^/@]+)/?");

  private final List<Node> nodes;
  private final boolean findsNodes;
  private final Optional<SSLContext> tls;
  private final Optional<Supplier<String>> token;
  private final Optional<User> user;
  private final Duration requestTimeout;
  private final Duration attemptTimeout;
  private final Duration sessionTtl;
  private final int outstandingMax;
  private final int inFlightMax;
  private final int batchesInFlightMax;
  private final Consumer<Failover> failoverListener;

  /**
   * A node's name in {@code cluster.conf}, and its address.
   *
   * @param host a host name or IP address; brackets around an IPv6 address are removed
   * @param port the HTTP port, 1 to 65535
   */
  public record Node(String name, String host, int port) {
    public Node {
      Objects.requireNonNull(name, "name");
      host = Objects.requireNonNull(host, "host").replaceAll("^\\[(.*)]$", "$1");
      require(
          isHost(host),
          "the host of node "
              + name
              + " cannot be \""
              + host
              + "\""
              + (host.contains("_") ? ": Java's URLs allow no underscore in a host name" : ""));
      require(port > 0 && port < 65536, "the port of node " + name + " is " + port);
    }

    /** Creates a node from its address, for use when the node's name is not yet known. */
    static Node at(String address) {
      return at(address, address);
    }

    /**
     * Parses a node's address.
     *
     * @param address {@code HOST:PORT}, with an IPv6 address in brackets
     */
    public static Node at(String name, String address) {
      int colon = address.lastIndexOf(':');
      require(
          colon > 0 && address.substring(colon + 1).matches("[0-9]{1,5}"),
          "an address is HOST:PORT, as in 10.0.0.1:2379, not \"" + address + "\"");
      return new Node(
          name, address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    }

    /** Whether both nodes have the same host and port, regardless of their names. */
    public boolean hasAddressOf(Node other) {
      return port == other.port && host.equals(other.host);
    }

    private static boolean isHost(String text) {
      try {
        return new URI("http", null, text, 1, "/", null, null).getHost() != null;
      } catch (URISyntaxException e) {
        return false;
      }
    }
  }

  /** The credentials of a user created with {@code etcdctl user add}. */
  public record User(String name, String password) {
    public User {
      require(!name.isEmpty() && name.indexOf(':') < 0, "invalid user name \"" + name + "\"");
      Objects.requireNonNull(password, "password");
    }

    /** Omits the password, so that the result is safe to log. */
    @Override
    public String toString() {
      return name;
    }
  }

  /**
   * A failover event, reported after the client has switched to another node and received a
   * response from it.
   */
  public static final class Failover {
    private final String from;
    private final String to;
    private final String reason;

    /** Creates an event, for example for a test of a listener. */
    public Failover(String from, String to, String reason) {
      this.from = from;
      this.to = to;
      this.reason = reason;
    }

    /** Returns the name of the node that the client has left. */
    public String from() {
      return from;
    }

    /** Returns the name of the node that the client now uses. */
    public String to() {
      return to;
    }

    /** Returns a human-readable explanation. */
    public String reason() {
      return reason;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Failover that
          && from.equals(that.from)
          && to.equals(that.to)
          && reason.equals(that.reason);
    }

    @Override
    public int hashCode() {
      return Objects.hash(from, to, reason);
    }

    @Override
    public String toString() {
      return "Failover[from=" + from + ", to=" + to + ", reason=" + reason + "]";
    }
  }

  private ClientSettings(Builder builder) {
    nodes = List.copyOf(builder.nodes);
    findsNodes = builder.findsNodes;
    tls = tls(builder);
    token = builder.token;
    user = builder.user;
    requestTimeout = builder.requestTimeout;
    attemptTimeout = builder.attemptTimeout;
    sessionTtl = builder.sessionTtl;
    outstandingMax = builder.outstandingMax;
    inFlightMax = builder.inFlightMax;
    batchesInFlightMax = builder.batchesInFlightMax;
    failoverListener = builder.failoverListener;
    require(token.isEmpty() || user.isEmpty(), "set either a token or a user, not both");
    Objects.requireNonNull(failoverListener, "failoverListener");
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

  private static Optional<SSLContext> tls(Builder builder) {
    boolean isPlain = builder.schemes.contains("http");
    boolean isSecure = builder.schemes.contains("https");
    require(!isPlain || !isSecure, "the addresses mix http:// and https://: use one of them");
    require(
        !isPlain || builder.tls.isEmpty(),
        "TLS is set, but an address starts with http://: use https:// or HOST:PORT");
    try {
      return isSecure && builder.tls.isEmpty() ? Optional.of(SSLContext.getDefault()) : builder.tls;
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalArgumentException(
          "the JVM's default TLS context cannot be used: " + Causes.message(e), e);
    }
  }

  /**
   * Returns default settings with node discovery. At least one of the given nodes must be reachable
   * initially.
   *
   * @param addresses each in a form that {@link Builder#address} accepts
   */
  public static ClientSettings of(String... addresses) {
    Builder builder = builder();
    List.of(addresses).forEach(builder::address);
    return builder.build();
  }

  /** Returns a builder with the default settings and no nodes. */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * Returns the nodes to use. The client picks one, switches to the leader if it is listed, and
   * keeps using that node while it responds.
   */
  public List<Node> nodes() {
    return nodes;
  }

  /**
   * Returns whether the client discovers the cluster's other nodes and follows membership changes.
   * It must be able to reach each node at its {@code host} and {@code client-port} from {@code
   * cluster.conf}.
   */
  public boolean findsNodes() {
    return findsNodes;
  }

  /**
   * Returns a context that trusts the CA of the nodes' certificates, and holds the client's
   * certificate if the nodes require one; empty for no TLS.
   */
  public Optional<SSLContext> tls() {
    return tls;
  }

  /**
   * Returns the supplier of the bearer token, if the nodes require one. It is called when the
   * client is created, and then once a second on a callback thread.
   */
  public Optional<Supplier<String>> token() {
    return token;
  }

  /**
   * Returns the user to log in as, instead of {@code token}. The client logs in again when the
   * user's token expires.
   */
  public Optional<User> user() {
    return user;
  }

  /** Returns the default timeout of an operation. */
  public Duration requestTimeout() {
    return requestTimeout;
  }

  /**
   * Returns the timeout of one attempt, after which another node is tried. It doubles, up to
   * eightfold, each time a node was slow but alive.
   */
  public Duration attemptTimeout() {
    return attemptTimeout;
  }

  /** Returns the time without a request after which the store closes the client's session. */
  public Duration sessionTtl() {
    return sessionTtl;
  }

  /**
   * Returns the maximum number of unfinished operations; further operations are refused as {@link
   * synod.model.Reason#OVERLOADED}.
   */
  public int outstandingMax() {
    return outstandingMax;
  }

  /**
   * Returns the maximum number of operations in flight; further operations queue in the client. A
   * node refuses the operations of all clients above {@code synod.limits.max-requests-in-flight},
   * and the client then tries the next node.
   */
  public int inFlightMax() {
    return inFlightMax;
  }

  /**
   * Returns the maximum number of messages in flight that no node has started to answer; operations
   * submitted meanwhile are batched into the next message.
   */
  public int batchesInFlightMax() {
    return batchesInFlightMax;
  }

  /**
   * Returns the listener that is called after each failover. Calls are sequential and run on
   * callback threads.
   */
  public Consumer<Failover> failoverListener() {
    return failoverListener;
  }

  private static void requireMillis(Duration duration, String name) {
    require(duration.toMillis() > 0, name + " must be at least a millisecond");
  }

  private static void require(boolean holds, String message) {
    if (!holds) {
      throw new IllegalArgumentException(message);
    }
  }

  /** Builds the settings, starting from the defaults. Not thread-safe. */
  public static final class Builder {
    private final List<Node> nodes = new ArrayList<>();
    private final Set<String> schemes = new HashSet<>();
    private boolean findsNodes;
    private Optional<SSLContext> tls = Optional.empty();
    private Optional<Supplier<String>> token = Optional.empty();
    private Optional<User> user = Optional.empty();
    private Duration requestTimeout = Duration.ofSeconds(5);
    private Duration attemptTimeout = Duration.ofMillis(600);
    private Duration sessionTtl = Duration.ofMinutes(1);
    private int outstandingMax = 16_384;
    private int inFlightMax = 1000;
    private int batchesInFlightMax = 2;
    private Consumer<Failover> failoverListener = failover -> {};

    private Builder() {}

    /**
     * Adds seed nodes and enables discovery of the other nodes.
     *
     * <p>If a name has several addresses, the client moves on to the next address when one fails,
     * and TLS verifies the name at every address. If a lookup fails or is late, the client uses the
     * name's last known addresses. A discovered address that leads to another cluster counts as
     * unreachable. The client accepts a new cluster ID, as after a restore, only at an address that
     * you gave it.
     *
     * @param value a node's client port as {@code HOST:PORT}, {@code http://HOST:PORT} or {@code
     *     https://HOST:PORT}, or several of these separated by commas. Without {@link
     *     #tls(SSLContext)}, {@code https} trusts the JVM's default CAs
     */
    public Builder address(String value) {
      for (String each : value.split(",", -1)) {
        String address = each.strip();
        Matcher url = URL.matcher(address);
        if (url.matches()) {
          schemes.add(url.group(1).toLowerCase(Locale.ROOT));
          address = url.group(2);
        }
        require(
            !address.contains("/"),
            "an address is HOST:PORT or http://HOST:PORT, without a path or a user, not \""
                + address.replaceFirst("//.*@", "//...@")
                + "\"");
        nodes.add(Node.at(address));
      }
      findsNodes = true;
      return this;
    }

    /** Adds a node without enabling discovery. */
    public Builder node(String name, String host, int port) {
      nodes.add(new Node(name, host, port));
      return this;
    }

    /** Sets the TLS context; see {@link #tls()}. */
    public Builder tls(SSLContext value) {
      tls = Optional.of(value);
      return this;
    }

    /**
     * Enables TLS, without a client certificate. Reads the file now.
     *
     * @param ca a PEM file with the CA of the nodes' certificates
     * @throws IllegalArgumentException if the file cannot be used
     */
    public Builder tls(Path ca) {
      try {
        return tls(SslContexts.forClient(ca));
      } catch (IOException e) {
        throw new IllegalArgumentException(e.getMessage(), e);
      }
    }

    /**
     * Enables TLS with a client certificate. Reads the files now, and does not reload them.
     *
     * @param ca a PEM file with the CA of the nodes' certificates
     * @param certificate a PEM file with the client's certificate and any intermediate CAs
     * @param key a PEM file with an unencrypted key, in any format that a node accepts: {@code
     *     PRIVATE KEY}, {@code RSA PRIVATE KEY} or {@code EC PRIVATE KEY}
     * @throws IllegalArgumentException if a file cannot be used, a certificate is not valid now, or
     *     the key belongs to another certificate
     */
    public Builder tls(Path ca, Path certificate, Path key) {
      try {
        return tls(SslContexts.forClient(ca, certificate, key));
      } catch (IOException e) {
        throw new IllegalArgumentException(e.getMessage(), e);
      }
    }

    /** Sets a fixed bearer token. By default, the client sends no token. */
    public Builder token(String value) {
      Objects.requireNonNull(value, "token");
      return token(() -> value);
    }

    /** Sets a supplier for tokens that change; see {@link #token()}. */
    public Builder token(Supplier<String> value) {
      token = Optional.of(value);
      return this;
    }

    /** Logs in with a user name and password. Without TLS, the password is sent in plain text. */
    public Builder user(String name, String password) {
      user = Optional.of(new User(name, password));
      return this;
    }

    /** Sets the default timeout of an operation: at least 1 ms, and 5 s by default. */
    public Builder requestTimeout(Duration value) {
      requestTimeout = value;
      return this;
    }

    /** Sets the timeout of one attempt: at least 1 ms, and 600 ms by default. */
    public Builder attemptTimeout(Duration value) {
      attemptTimeout = value;
      return this;
    }

    /** Sets how long an unused session stays open: 1 s to 1 day, and 1 minute by default. */
    public Builder sessionTtl(Duration value) {
      sessionTtl = value;
      return this;
    }

    /** Sets the maximum number of unfinished operations: at least 1, and 16,384 by default. */
    public Builder outstandingMax(int value) {
      outstandingMax = value;
      return this;
    }

    /** Sets the maximum number of operations in flight: at least 1, and 1000 by default. */
    public Builder inFlightMax(int value) {
      inFlightMax = value;
      return this;
    }

    /** Sets the maximum number of unanswered messages: at least 1, and 2 by default. */
    public Builder batchesInFlightMax(int value) {
      batchesInFlightMax = value;
      return this;
    }

    /**
     * Sets the listener for failovers. Its calls are sequential and run on callback threads.
     * Closing the client waits for them.
     */
    public Builder failoverListener(Consumer<Failover> value) {
      failoverListener = value;
      return this;
    }

    /**
     * Returns the settings.
     *
     * @throws IllegalArgumentException if no node was added or a setting is invalid
     */
    public ClientSettings build() {
      return new ClientSettings(this);
    }
  }
}
