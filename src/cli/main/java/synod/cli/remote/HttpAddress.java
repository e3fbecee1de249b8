package synod.cli.remote;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import synod.cli.io.HttpNode;
import synod.cli.io.UsageException;
import synod.client.config.ClientSettings;
import synod.membership.Hosts;

/**
 * Address of a node's HTTP interface.
 *
 * @param tls whether to use HTTPS
 * @param servesClients false if the node is known to have no gateway
 */
public record HttpAddress(String name, String host, int port, boolean tls, boolean servesClients)
    implements HttpNode {
  private static final int PROBE_MILLIS = 100;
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
      throw new UsageException(wrong);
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
      throw new UsageException(wrong);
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
   * Whether connecting to this address fails immediately. Returns false for a node that is merely
   * slow.
   */
  boolean refusesConnections() {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(host, port), PROBE_MILLIS);
      return false;
    } catch (IOException e) {
      return !(e instanceof SocketTimeoutException);
    }
  }

  @Override
  public String url() {
    return (tls ? "https://" : "http://") + Hosts.withPort(host, port);
  }

  /** Returns the URL, with a remark if its host name does not resolve. Blocks. */
  String describe() {
    return url() + (new InetSocketAddress(host, port).isUnresolved() ? " (unknown host)" : "");
  }
}
