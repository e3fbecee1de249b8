package synod.node.peer.channel;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/** TLS for peer connections. Thread-safe. */
public interface Encryption {
  /**
   * Creates an engine for a new connection, using the current certificates. The engine's delegated
   * tasks may block.
   *
   * @param host the host that this node connects to, or the IP address from which a peer connects
   */
  SSLEngine engine(String host, int port, boolean isClient);

  /**
   * Verifies the peer's identity after its certificate has been validated.
   *
   * @throws SSLException if the peer is not a node of this cluster
   */
  void check(SSLSession session) throws SSLException;
}
