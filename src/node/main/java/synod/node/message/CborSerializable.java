package synod.node.message;

/** Marks messages that are sent between actor systems and serialized by {@code jackson-cbor}. */
public interface CborSerializable {
  /** Whether the message is only informational, so that a congested connection drops it first. */
  default boolean yieldsToPaxos() {
    return false;
  }
}
