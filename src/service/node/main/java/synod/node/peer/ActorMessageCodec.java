package synod.node.peer;

import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.node.message.ActorMessage;
import synod.node.message.RelayMessage;
import synod.node.peer.channel.PeerChannels;

/**
 * The peer channel's encoding of the messages for actors other than the roles. It needs neither
 * Akka's serialization nor Jackson, and it never loads a class that a peer names. Decoding takes
 * linear time, so it may run on the loop. Thread-safe.
 */
public final class ActorMessageCodec {
  private static final String RELAY = "relay";
  private static final RelayMessage.Kind[] KINDS = RelayMessage.Kind.values();

  private ActorMessageCodec() {}

  /**
   * Encodes a message for the actor with the given name.
   *
   * @throws IllegalArgumentException if the channel has no encoding for the message's type
   */
  public static PeerChannels.ActorMessage encode(String actor, ActorMessage message) {
    if (!(message instanceof RelayMessage.FromNode relayed)) {
      throw new IllegalArgumentException("the peer channel cannot carry a " + message.getClass());
    }
    ByteWriter writer = new ByteWriter().string(relayed.from()).oneByte(relayed.kind().ordinal());
    return new PeerChannels.ActorMessage(
        actor, RELAY, writer.varint(relayed.id()).raw(relayed.bytes()).toBytes());
  }

  /**
   * Decodes a message.
   *
   * @throws synod.model.bytes.CodecException if the type is unknown or the content is malformed
   */
  public static ActorMessage decode(PeerChannels.ActorMessage message) {
    ByteReader reader = new ByteReader(message.content());
    if (!message.type().equals(RELAY)) {
      throw reader.malformed("the type of the message is unknown");
    }
    String from = reader.string();
    int kind = reader.oneByte();
    if (kind >= KINDS.length) {
      throw reader.malformed(kind + " is no kind of relay message");
    }
    return new RelayMessage.FromNode(from, KINDS[kind], reader.varint(), reader.rest());
  }
}
