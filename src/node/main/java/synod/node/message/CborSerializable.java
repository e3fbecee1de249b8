package synod.node.message;

/**
 * Marks messages that are sent between actor systems. Akka's remoting serializes them with {@code
 * jackson-cbor}. The peer channel carries only the types that {@code ActorMessageCodec} knows.
 */
public interface CborSerializable {
  /** Whether the message is only informational, so that a congested connection drops it first. */
  default boolean yieldsToPaxos() {
    return false;
  }
}
