package synod.node.message;

/**
 * A message that the peer channel carries to an actor other than a Paxos role. {@code
 * ActorMessageCodec} encodes it.
 */
public interface ActorMessage {
  /** Whether the message is only informational, so that a congested connection drops it first. */
  default boolean yieldsToPaxos() {
    return false;
  }
}
