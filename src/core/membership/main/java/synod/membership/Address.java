package synod.membership;

import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;

/** The host and peer port of a node. Addresses are compared as they are written. */
public record Address(String host, int port) {
  /** Appends this address to an encoded message. */
  public void write(ByteWriter to) {
    to.string(host).varint(port);
  }

  /** Reads the result of {@link #write}. */
  public static Address read(ByteReader from) {
    return new Address(from.string(), from.intVarint());
  }

  @Override
  public String toString() {
    return Hosts.withPort(host, port);
  }
}
