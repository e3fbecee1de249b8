package synod.node.message;

/**
 * A piece of a message that is too large for one frame.
 *
 * @param sender identifies the incarnation of the sending process, so that ids don't repeat
 * @param id identifies the message among the sender's
 * @param index of this piece, from 0
 * @param serializer Akka's id of the serializer that wrote the whole message
 * @param manifest the serializer's manifest, which identifies the message's type
 */
public record Fragment(
    String sender, long id, int index, int count, int serializer, String manifest, byte[] bytes)
    implements RoleMessage, CborSerializable {}
