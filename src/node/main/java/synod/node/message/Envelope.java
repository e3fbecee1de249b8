package synod.node.message;

import synod.node.config.NodeConfig;

/**
 * Carries a Paxos message, or a part of one, over Akka to a role's actor on another node.
 *
 * @param version the format of the messages; any other than {@link #VERSION} is refused. A new kind
 *     of message does not need a new version
 * @param fingerprint of the sender's configuration: see {@link NodeConfig#fingerprint()}
 * @param clusterId the id of the sender's cluster
 * @param from the sender's node
 * @param channelPort the port at which the sender's node takes messages over a channel of its own;
 *     0 if it has none, as before it has started in full
 * @param fragment the message in the encoding of {@link synod.wire.MessageCodec}
 */
public record Envelope(
    int version,
    String fingerprint,
    String clusterId,
    String from,
    int channelPort,
    Fragment fragment)
    implements RoleMessage, CborSerializable {
  public static final int VERSION = 4;
}
