package synod.node.message;

/** Marks messages that are sent between actor systems and serialized by {@code jackson-cbor}. */
public interface CborSerializable {}
