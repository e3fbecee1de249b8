package synod.node.peer.akka.workaround;

import static java.util.Objects.requireNonNull;

import akka.actor.ExtendedActorSystem;
import akka.serialization.jackson.JacksonObjectMapperProvider;
import akka.serialization.jackson.JacksonSerializer;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import synod.node.message.FromAkka;

/**
 * Akka's Jackson CBOR serializer, with limits for which Akka has no settings. Akka logs and drops a
 * message whose serializer throws an exception, but it ends the process if the serializer exhausts
 * the heap or the stack. {@code actor-system.conf} registers this class. Thread-safe.
 */
public final class BoundedJacksonSerializer extends JacksonSerializer {
  /** The deepest message, a promise, has six levels of objects and arrays. */
  private static final int MAX_NESTING_DEPTH = 16;

  /** Akka would load and check the class of every message again. */
  private final ObjectReader paxos = objectMapper().readerFor(FromAkka.class);

  public BoundedJacksonSerializer(ExtendedActorSystem system, String bindingName) {
    super(
        system,
        bindingName,
        JacksonObjectMapperProvider.get(system).getOrCreate(bindingName, Optional.of(cbor())));
  }

  private static JsonFactory cbor() {
    StreamReadConstraints limits =
        StreamReadConstraints.builder().maxNestingDepth(MAX_NESTING_DEPTH).build();
    return CBORFactory.builder().streamReadConstraints(limits).build();
  }

  /**
   * Nodes compress nothing. Akka would still decompress bytes that look compressed, and allocate
   * any length that their header claims.
   */
  @Override
  public byte[] decompress(byte[] bytes) {
    return bytes;
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) {
    try {
      return requireNonNull(
          manifest.equals(FromAkka.class.getName())
              ? paxos.readValue(bytes)
              : super.fromBinary(bytes, manifest),
          "the message is null");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
