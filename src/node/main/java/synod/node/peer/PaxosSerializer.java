package synod.node.peer;

import akka.serialization.SerializerWithStringManifest;
import java.io.NotSerializableException;
import synod.bytes.ByteReader;
import synod.bytes.ByteWriter;
import synod.bytes.CodecException;
import synod.node.message.RoleMessage;
import synod.node.peer.channel.MessageCodec;

/**
 * Akka's serializer for Paxos messages, which gives them the same encoding as the peer channel.
 * {@code actor-system.conf} registers it. Thread-safe.
 */
public final class PaxosSerializer extends SerializerWithStringManifest {
  /** Identifies this serializer on the wire. Akka reserves the numbers up to 40. */
  public static final int ID = 7401;

  @Override
  public int identifier() {
    return ID;
  }

  @Override
  public String manifest(Object message) {
    return "";
  }

  @Override
  public byte[] toBinary(Object message) {
    RoleMessage.FromAkka sent = (RoleMessage.FromAkka) message;
    ByteWriter to = new ByteWriter();
    MessageCodec.writeMessage(to.varint(sent.ticket()), sent.message());
    return to.toBytes();
  }

  /** Akka logs and drops a message for which this method throws. */
  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    try {
      ByteReader from = new ByteReader(bytes);
      return new RoleMessage.FromAkka(from.varint(), MessageCodec.readMessage(from));
    } catch (CodecException e) {
      throw new NotSerializableException(e.getMessage());
    }
  }
}
