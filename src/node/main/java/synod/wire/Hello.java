package synod.wire;

import synod.bytes.ByteReader;
import synod.bytes.ByteWriter;

/**
 * The first frame of a connection, from the node that opened it. The answer is a {@link
 * Frame#WELCOME} or a {@link Frame#REFUSED}.
 *
 * @param fingerprint of the configuration on which all nodes agree
 * @param clusterId of the cluster that the sender belongs to
 * @param from the sender's name
 * @param to the name of the node that it means to reach: another process may listen there by now
 * @param port at which the sender listens itself
 */
record Hello(String fingerprint, String clusterId, String from, String to, int port) {
  /** Raised when older programs couldn't read what newer ones send. */
  private static final int VERSION = 1;

  byte[] toBytes() {
    return new ByteWriter()
        .oneByte(Frame.HELLO)
        .oneByte(VERSION)
        .string(fingerprint)
        .string(clusterId)
        .string(from)
        .string(to)
        .varint(port)
        .toBytes();
  }

  /** Reads it behind the frame's kind. */
  static Hello read(ByteReader from) {
    from.version(VERSION, "the channel of another node");
    return new Hello(from.string(), from.string(), from.string(), from.string(), from.intVarint());
  }
}
