package synod.wire;

import synod.bytes.ByteWriter;

/** Frame kinds, stored in a frame's first byte. The numbers are part of the wire format. */
final class Frame {
  static final int HELLO = 1;

  /** Accepts a {@link #HELLO}; messages may follow. */
  static final int WELCOME = 2;

  /** Rejects a {@link #HELLO}, with the reason as text; the connection is then closed. */
  static final int REFUSED = 3;

  /** A Paxos message; see {@link MessageCodec}. */
  static final int MESSAGE = 4;

  /** Asks for a {@link #PONG}, so that a dead connection is noticed. */
  static final int PING = 5;

  static final int PONG = 6;

  private Frame() {}

  /** A frame without content. */
  static byte[] of(int kind) {
    return new byte[] {(byte) kind};
  }

  static byte[] refused(String reason) {
    return new ByteWriter().oneByte(REFUSED).string(reason).toBytes();
  }
}
