package synod.node.peer.channel;

/** Lets a test treat a peer as a node of release 1.1.0. */
public final class OlderRelease {
  /** The only protocol version that the release speaks. */
  static final int VERSION = 8;

  private OlderRelease() {}

  /** Makes a node believe that the peer has agreed on that version, until their next handshake. */
  public static void pretend(PeerTraffic peer) {
    peer.protocolVersion = VERSION;
  }
}
