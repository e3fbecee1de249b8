package synod.wire;

import synod.bytes.ByteWriter;

/** The first byte of a frame: its kind. The numbers are part of the format. */
final class Frame {
  static final int HELLO = 1;

  /** The answer to {@link #HELLO}: messages may follow. */
  static final int WELCOME = 2;

  /** The answer to {@link #HELLO}, with the reason as text; the connection ends. */
  static final int REFUSED = 3;

  /** A message of the protocol: see {@link MessageCodec}. */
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
