package synod.cli.remote;

import java.net.URI;
import synod.cli.io.HttpNode;
import synod.node.config.Hosts;

/**
 * Address of a node's HTTP interface.
 *
 * @param tls whether to use HTTPS
 * @param servesClients false if the node is known to have no gateway
 */
public record Address(String name, String host, int port, boolean tls, boolean servesClients)
    implements HttpNode {
  /**
   * @param target path and query, percent-encoded
   */
  public URI uri(String target) {
    return URI.create((tls ? "https://" : "http://") + Hosts.withPort(host, port) + target);
  }

  @Override
  public String url() {
    return uri("").toString();
  }
}
