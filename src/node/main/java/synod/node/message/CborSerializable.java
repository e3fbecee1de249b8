package synod.node.message;

/** Marks messages between actor systems, serialized by {@code jackson-cbor}. */
public interface CborSerializable {}
