package synod.node.peer.channel;

import synod.model.bytes.ByteWriter;

/**
 * Frame kinds, stored in a frame's first byte. The numbers are part of the wire format. After the
 * handshake, frames of unknown kinds are ignored.
 */
final class Frame {
  static final int HELLO = 1;

  /**
   * Accepts a {@link #HELLO}, with the agreed protocol version, the receiver's incarnation and a
   * ticket; messages may follow.
   */
  static final int WELCOME = 2;

  /** Rejects a {@link #HELLO}, with the reason as text; the connection is then closed. */
  static final int REFUSED = 3;

  /** A Paxos message; see {@link MessageCodec}. */
  static final int MESSAGE = 4;

  /** Asks for an {@link #ECHO}, to detect a dead connection and measure the round-trip time. */
  static final int PING = 5;

  /** Confirms that bytes have arrived. */
  static final int PONG = 6;

  /** A {@link PeerChannels.ActorMessage}. */
  static final int ACTOR_MESSAGE = 8;

  /** Returns the content of a {@link #PING}, which is a reading of its sender's clock. */
  static final int ECHO = 9;

  /**
   * Takes the place of a {@link #HELLO} on a connection for reports: see {@link
   * ReportSubscription}.
   */
  static final int REPORT_SUBSCRIPTION = 10;

  /** An encoded {@link synod.membership.PeerReport}. */
  static final int REPORT = 11;

  private Frame() {}

  /** A frame without content. */
  static byte[] of(int kind) {
    return new byte[] {(byte) kind};
  }

  /** A frame that contains one string. */
  static byte[] of(int kind, String text) {
    return new ByteWriter().oneByte(kind).string(text).toBytes();
  }

  /** A frame that contains one number. */
  static byte[] of(int kind, long number) {
    return new ByteWriter().oneByte(kind).varint(number).toBytes();
  }
}
