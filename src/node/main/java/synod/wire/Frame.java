package synod.wire;

import synod.bytes.ByteWriter;

/** Frame kinds, stored in a frame's first byte. The numbers are part of the wire format. */
final class Frame {
  static final int HELLO = 1;

  /** Accepts a {@link #HELLO}, with the receiver's incarnation; messages may follow. */
  static final int WELCOME = 2;

  /** Rejects a {@link #HELLO}, with the reason as text; the connection is then closed. */
  static final int REFUSED = 3;

  /** A Paxos message; see {@link MessageCodec}. */
  static final int MESSAGE = 4;

  /** Asks for a {@link #PONG}, so that a dead connection is noticed. */
  static final int PING = 5;

  /** Confirms that bytes have arrived. */
  static final int PONG = 6;

  /** The id of the cluster to which the following {@link #MESSAGE}s belong. */
  static final int CLUSTER = 7;

  /** A {@link PeerChannels.ActorMessage}. */
  static final int ACTOR_MESSAGE = 8;

  private Frame() {}

  /** A frame without content. */
  static byte[] of(int kind) {
    return new byte[] {(byte) kind};
  }

  /** A frame that contains one string. */
  static byte[] of(int kind, String text) {
    return new ByteWriter().oneByte(kind).string(text).toBytes();
  }

  static byte[] welcome(long incarnation) {
    return new ByteWriter().oneByte(WELCOME).varint(incarnation).toBytes();
  }
}
