package synod.node.peer.channel;

import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/** TLS for peer connections. Thread-safe. */
public interface PeerTls {
  /**
   * Creates an engine for a new connection, using the current certificates. The engine's delegated
   * tasks hold a lock that the event loop needs to close the connection, so they must never wait
   * for the network.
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

  /**
   * Verifies that a peer that has passed {@link #check} may connect from an address. Does not
   * block, although the check may need name lookups.
   *
   * @return completes on any thread with the reason for a refusal, or empty if the peer is accepted
   * @throws SSLException if the peer's certificate is unreadable
   */
  CompletionStage<Optional<String>> checkSource(SSLSession session, InetAddress source)
      throws SSLException;
}
