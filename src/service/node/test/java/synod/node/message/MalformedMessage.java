package synod.node.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import akka.actor.ExtendedActorSystem;
import akka.serialization.jackson.JacksonSerializer;
import java.util.List;
import synod.node.peer.akka.workaround.BoundedJacksonSerializer;

/** Bytes that claim to be a {@link Bundle} in CBOR, and that a node must drop. */
public record MalformedMessage(String fault, byte[] bytes) {
  /** Lets a node send these bytes. Its Jackson serializer is replaced by a {@link Forger}. */
  public static final String SENDER_SETTINGS =
      """
      akka.actor.serializers.jackson-cbor = "%s"
      akka.actor.serialization-bindings."%s" = jackson-cbor
      """
          .formatted(Forger.class.getName(), MalformedMessage.class.getName());

  // In CBOR, \237 opens an array, \377 closes it, \201 and \202 begin arrays of one and two
  // elements, \364 is false, and \366 is null. A letter before a name is its length: "a" is 1, and
  // "k" is 11.
  private static final String START = "\237\1\1\1\364\201\202gLEARNER";
  private static final String FETCH = START + "\202kFetchChosen\237";
  private static final String VALUES = START + "\202lChosenValues\237\1";
  private static final String END = "\377\377";
  private static final String TWO_GIB = "\177\377\377\377";

  public static List<MalformedMessage> all() {
    return List.of(
        of("no bytes", ""),
        of("null", "\366"),
        of("a truncated message", FETCH),
        of("bytes after the message", FETCH + "\1" + END + "\1"),
        of("an unknown kind", START + "\202aX\237" + END),
        of("a string for a number", FETCH + "a1" + END),
        of("a fraction for a number", FETCH + "\371\076\0" + END),
        of("null in a list", VALUES + "\201\366\1" + END),
        of("a huge list", VALUES + "\232" + TWO_GIB),
        of("a huge value", VALUES + "\201\132" + TWO_GIB),
        of("a huge string", START + "\202\172" + TWO_GIB),
        of("a huge length in an LZ4 header", "\207\331\155\366" + TWO_GIB + "\0"),
        of("a deeply nested unknown field", FETCH + "\1" + "\201".repeat(100) + "\1" + END));
  }

  /** The same messages without a fault, which show that only the fault causes a refusal. */
  static List<byte[]> originals() {
    return List.of(
        (FETCH + "\1" + END).getBytes(ISO_8859_1),
        (FETCH + "\1\201\1" + END).getBytes(ISO_8859_1),
        (VALUES + "\201Aa\1" + END).getBytes(ISO_8859_1));
  }

  private static MalformedMessage of(String fault, String bytes) {
    return new MalformedMessage(fault, bytes.getBytes(ISO_8859_1));
  }

  /** Sends a malformed message as it is, and encodes other messages as usual. */
  public static final class Forger extends JacksonSerializer {
    private final BoundedJacksonSerializer usual;

    public Forger(ExtendedActorSystem system, String bindingName) {
      super(system, bindingName, new BoundedJacksonSerializer(system, bindingName).objectMapper());
      usual = new BoundedJacksonSerializer(system, bindingName);
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) {
      return usual.fromBinary(bytes, manifest);
    }

    @Override
    public String manifest(Object message) {
      return message instanceof MalformedMessage ? "B" : usual.manifest(message);
    }

    @Override
    public byte[] toBinary(Object message) {
      return message instanceof MalformedMessage malformed
          ? malformed.bytes
          : usual.toBinary(message);
    }
  }
}
