package synod.wire;

import synod.bytes.ByteReader;
import synod.bytes.ByteWriter;

/**
 * The first frame of a connection, sent by the node that opened it. The reply is a {@link
 * Frame#WELCOME} or a {@link Frame#REFUSED}.
 *
 * @param fingerprint the hash of the configuration that all nodes must share
 * @param clusterId the id of the sender's cluster
 * @param from the sender's name
 * @param to the intended receiver's name, since another process may have taken over the port
 * @param port the port on which the sender listens
 */
record Hello(String fingerprint, String clusterId, String from, String to, int port) {
  /** Incremented for incompatible changes to the wire format. */
  static final int VERSION = 3;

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

  /** Reads a hello whose frame kind and version have already been consumed. */
  static Hello read(ByteReader from) {
    return new Hello(from.string(), from.string(), from.string(), from.string(), from.intVarint());
  }
}
