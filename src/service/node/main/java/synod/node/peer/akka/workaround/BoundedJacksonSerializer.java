package synod.node.peer.akka.workaround;

import static java.util.Objects.requireNonNull;

import akka.actor.ExtendedActorSystem;
import akka.serialization.jackson.JacksonObjectMapperProvider;
import akka.serialization.jackson.JacksonSerializer;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import synod.node.message.Bundle;

/**
 * Akka's Jackson CBOR serializer, with limits for which Akka has no settings. Akka logs and drops a
 * message whose serializer throws an exception, but it ends the process if the serializer exhausts
 * the heap or the stack. {@code actor-system.conf} registers this class. Thread-safe.
 */
public final class BoundedJacksonSerializer extends JacksonSerializer {
  /** The deepest message, a promise in a bundle, has eight levels of objects and arrays. */
  private static final int MAX_NESTING_DEPTH = 16;

  /** The manifest of a bundle, which is sent, copied and decoded with each one. */
  private static final String BUNDLE = "B";

  // Akka would look up and check the class of every bundle again.
  private final ObjectReader bundleReader = objectMapper().readerFor(Bundle.class);
  private final ObjectWriter bundleWriter = objectMapper().writerFor(Bundle.class);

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
  public String manifest(Object message) {
    return message instanceof Bundle ? BUNDLE : super.manifest(message);
  }

  @Override
  public byte[] toBinary(Object message) {
    try {
      return message instanceof Bundle
          ? bundleWriter.writeValueAsBytes(message)
          : super.toBinary(message);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) {
    try {
      return requireNonNull(
          manifest.equals(BUNDLE)
              ? bundleReader.readValue(bytes)
              : super.fromBinary(bytes, manifest),
          "the message is null");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
