package synod.cli.remote;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import synod.cli.http.Http;
import synod.cli.http.HttpNode;
import synod.cli.io.UsageException;
import synod.client.config.ClientSettings;
import synod.membership.Hosts;
import synod.platform.io.HostLookups;

/**
 * Address of a node's HTTP interface.
 *
 * @param tls whether to use HTTPS
 * @param servesClients false if the node is known to have no gateway
 */
public record HttpAddress(String name, String host, int port, boolean tls, boolean servesClients)
    implements HttpNode {
  private static final Duration PROBE = Duration.ofMillis(100);
  private static final Pattern ADDRESS =
      Pattern.compile(
          "(?i)((?<scheme>https?)://)?(?<host>\\[[^/]+]|[^/:@?#]+)(:(?<port>[0-9]+))?/?");

  /**
   * Parses the value of an option, which is {@code HOST:PORT} or an HTTP or HTTPS URL.
   *
   * @param tls whether a CA certificate is configured
   * @throws UsageException if the value has another form, or its scheme contradicts {@code tls}
   */
  public static HttpAddress parse(String option, String value, boolean tls) {
    String scheme = tls ? "https" : "http";
    Matcher parts = ADDRESS.matcher(value);
    String wrong =
        option + " takes HOST:PORT or a URL, as in " + scheme + "://127.0.0.1:8081, not " + value;
    if (!parts.matches() || (parts.group("scheme") == null && parts.group("port") == null)) {
      throw new UsageException(Hosts.explained(wrong, value));
    }
    if (parts.group("scheme") != null && !parts.group("scheme").equalsIgnoreCase(scheme)) {
      String fault =
          tls
              ? " has no TLS, but a CA certificate is set: use https://"
              : " needs a CA certificate: set --ca, or synod.security.tls for a node";
      throw new UsageException(option + " " + value + fault);
    }
    String port = Objects.requireNonNullElse(parts.group("port"), tls ? "443" : "80");
    String name = parts.group("host") + ":" + port;
    try {
      ClientSettings.Node node = ClientSettings.Node.at(name, name);
      return new HttpAddress(name, node.host(), node.port(), tls, true);
    } catch (IllegalArgumentException e) {
      throw new UsageException(Hosts.explained(wrong, value));
    }
  }

  /**
   * Finds a node by name.
   *
   * @throws UsageException if there is no such node; the message lists the valid names
   */
  public static HttpAddress named(String name, List<HttpAddress> nodes) {
    for (HttpAddress node : nodes) {
      if (node.name().equals(name)) {
        return node;
      }
    }
    throw new UsageException("no node is named " + name + ": the nodes are " + names(nodes));
  }

  static String names(List<HttpAddress> nodes) {
    return String.join(", ", nodes.stream().map(HttpAddress::name).toList());
  }

  /**
   * Whether connecting fails immediately at every address of the host. Returns false for a node or
   * a name server that is merely slow.
   */
  boolean refusesConnections() {
    try {
      return Http.addressesOf(host, PROBE).stream().allMatch(this::refusesAt);
    } catch (ConnectException e) {
      return !(e.getCause() instanceof HostLookups.Unanswered);
    }
  }

  /** Whether any of the host's addresses accepts a connection within the limit. */
  boolean acceptsConnections(Duration limit) {
    try {
      return Http.addressesOf(host, limit).stream().anyMatch(at -> connect(at, limit).isEmpty());
    } catch (ConnectException e) {
      return false;
    }
  }

  private boolean refusesAt(InetAddress address) {
    return connect(address, PROBE).filter(e -> !(e instanceof SocketTimeoutException)).isPresent();
  }

  /** Returns the failure, if there is one. */
  private Optional<IOException> connect(InetAddress address, Duration limit) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(address, port), (int) Math.max(1, limit.toMillis()));
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(e);
    }
  }

  /** Returns how many addresses the host has; 0 if its name does not resolve within the limit. */
  int countAddresses(Duration limit) {
    try {
      return Http.addressesOf(host, limit).size();
    } catch (ConnectException e) {
      return 0;
    }
  }

  @Override
  public String url() {
    return (tls ? "https://" : "http://") + Hosts.withPort(host, port);
  }

  /** Returns the URL, with a remark if its host name does not resolve. Blocks. */
  String describe() {
    return url() + (countAddresses(PROBE) == 0 ? " (unknown host)" : "");
  }
}
