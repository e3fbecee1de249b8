package synod.node.message;

import synod.node.config.NodeConfig;

/**
 * Carries a Paxos message, or a fragment of one, over Akka to a role's actor on another node.
 *
 * @param version the message format; anything other than {@link #VERSION} is refused. A new kind of
 *     message does not need a new version
 * @param fingerprint the hash of the sender's configuration: see {@link NodeConfig#fingerprint()}
 * @param clusterId the id of the sender's cluster
 * @param from the name of the sending node
 * @param channelPort the port on which the sender accepts direct peer connections; 0 if there is
 *     none, for example during startup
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
