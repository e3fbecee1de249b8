package synod.node.peer.channel;

import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;

/**
 * The first frame of a channel, sent by the node that opened it. The reply is a {@link
 * Frame#WELCOME} or a {@link Frame#REFUSED}.
 *
 * @param fingerprint the hash of the configuration that all nodes must share
 * @param from the sender's name
 * @param to the intended receiver's name, since another process may have taken over the address
 * @param incarnation identifies the sender's process; positive
 * @param cluster the ID of the sender's cluster
 */
record Hello(String fingerprint, String from, String to, long incarnation, String cluster) {
  byte[] toBytes() {
    return ProtocolRange.SUPPORTED
        .write(new ByteWriter().oneByte(Frame.HELLO))
        .string(fingerprint)
        .string(from)
        .string(to)
        .varint(incarnation)
        .string(cluster)
        .toBytes();
  }

  /** Reads a hello whose frame kind and protocol range have already been consumed. */
  static Hello read(ByteReader from) {
    return new Hello(from.string(), from.string(), from.string(), from.varint(), from.string());
  }
}
