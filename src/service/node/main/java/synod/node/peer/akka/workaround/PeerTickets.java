package synod.node.peer.akka.workaround;

/**
 * The secrets that nodes issue to each other in the handshake of the peer channel. Implementations
 * are thread-safe and do not block.
 */
public interface PeerTickets {
  /** Stands for a missing ticket, and is never valid. */
  long NONE = 0;

  /** Returns this node's ticket from the peer with the given Akka address, or {@link #NONE}. */
  long issuedBy(String host, int port);

  /** Whether this node has issued the ticket to a peer whose channel is still open. */
  boolean isValid(long ticket);
}
