package synod.cli.remote;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;
import synod.cli.io.HttpNode;
import synod.cli.io.UsageException;
import synod.client.config.ClientSettings;
import synod.node.config.Hosts;

/**
 * Address of a node's HTTP interface.
 *
 * @param tls whether to use HTTPS
 * @param servesClients false if the node is known to have no gateway
 */
public record Address(String name, String host, int port, boolean tls, boolean servesClients)
    implements HttpNode {
  private static final int PROBE_MILLIS = 100;

  /**
   * Parses the {@code HOST:PORT} value of an option.
   *
   * @throws UsageException if it has another form
   */
  public static Address parse(String option, String hostAndPort, boolean tls) {
    try {
      ClientSettings.Node node = ClientSettings.Node.at(hostAndPort, hostAndPort);
      return new Address(hostAndPort, node.host(), node.port(), tls, true);
    } catch (IllegalArgumentException e) {
      throw new UsageException(
          option + " takes HOST:PORT, as in 127.0.0.1:8081, not " + hostAndPort);
    }
  }

  /**
   * Finds a node by name.
   *
   * @throws UsageException if there is no such node; the message lists the valid names
   */
  public static Address named(String name, List<Address> nodes) {
    for (Address node : nodes) {
      if (node.name().equals(name)) {
        return node;
      }
    }
    throw new UsageException("no node is named " + name + ": the nodes are " + names(nodes));
  }

  static String names(List<Address> nodes) {
    return String.join(", ", nodes.stream().map(Address::name).toList());
  }

  /**
   * Whether connecting to this address fails immediately. Returns false for a node that is merely
   * slow.
   */
  boolean refusesConnections() {
    try (Socket socket = new Socket()) {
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
}
