package synod.node.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.javadsl.Adapter;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializer;
import akka.serialization.Serializers;
import akka.serialization.jackson.JacksonSerializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.NotSerializableException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.node.config.ConfigFiles;
import synod.node.peer.channel.MessageCodec;
import synod.node.peer.channel.Messages;
import synod.node.peer.channel.PinnedMessage;
import synod.paxos.Ballot;
import synod.paxos.Configuration;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.paxos.Quorums;
import synod.paxos.Role;

/** Sends messages through Akka's serialization, as a node configures it. */
class MessageSerializationTest {
  private static final Config CONFIG =
      ConfigFactory.parseString("akka.actor.provider = local")
          .withFallback(ConfigFiles.DEFAULT.load());
  private static final ActorTestKit KIT = ActorTestKit.create("serialization", CONFIG);
  private static final Serialization SERIALIZATION =
      SerializationExtension.get(Adapter.toClassic(KIT.system()));
  private static final ObjectMapper CBOR = new CBORMapper();

  /** The manifest of a bundle. */
  private static final String BUNDLE = "B";

  @AfterAll
  static void end() {
    KIT.shutdownTestKit();
  }

  /** Only the peer channel knows who has sent such a message. */
  @Test
  void aMessageForTheRelayCannotArriveThroughAkka() {
    assertThatThrownBy(() -> SERIALIZATION.serializerFor(RelayMessage.FromNode.class))
        .isInstanceOf(NotSerializableException.class);
  }

  @Test
  void aFieldThatALaterReleaseHasAppendedToAPaxosMessageIsIgnored() throws IOException {
    for (PinnedMessage pinned : PinnedMessage.all()) {
      Bundle sent = bundle(pinned.message());
      ArrayNode whole = (ArrayNode) CBOR.readTree(written(sent));
      JsonNode fields = whole.at("/4/0/1/1");
      ArrayNode later =
          fields instanceof ArrayNode array
              ? array.addArray()
              : ((ObjectNode) fields).putArray("later");
      later.add(1);
      whole.add("later");

      assertThat(read(CBOR.writeValueAsBytes(whole))).usingRecursiveComparison().isEqualTo(sent);
    }
  }

  static Stream<Message> messages() {
    return Messages.ofEveryKind(1_000);
  }

  @ParameterizedTest
  @MethodSource("messages")
  void aPaxosMessageArrivesAsItWasSent(Message message) {
    Bundle sent = bundle(message);

    assertThat(SERIALIZATION.findSerializerFor(sent)).isInstanceOf(JacksonSerializer.class);
    assertThat(read(written(sent))).usingRecursiveComparison().isEqualTo(sent);
  }

  @Test
  void aBundleKeepsTheEncodingAndTheOrderOfAllMessages() throws IOException {
    List<PinnedMessage> all = PinnedMessage.all();
    Bundle sent =
        new Bundle(
            7,
            8,
            9,
            true,
            all.stream().map(pin -> new Bundle.Part(Role.LEARNER, pin.message())).toList());
    byte[] bytes = SERIALIZATION.serialize(sent).get();
    Serializer serializer = SERIALIZATION.findSerializerFor(sent);

    assertThat(serializer).isInstanceOf(JacksonSerializer.class);
    assertThat(Serializers.manifestFor(serializer, sent)).isEqualTo(BUNDLE);
    assertThat(CBOR.readTree(bytes).toString().replace('"', '\''))
        .isEqualTo(
            all.stream()
                .map(pin -> "['LEARNER'," + pin.json() + "]")
                .collect(Collectors.joining(",", "[7,8,9,true,[", "]]")));
    assertThat(read(bytes)).usingRecursiveComparison().isEqualTo(sent);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "null",
        "[7]",
        "[7,8,9,[]]",
        "[7,8,9,true,null]",
        "[7,8,9,true,[null]]",
        "[7,8,9,true,[['LEARNER']]]",
        "[7,8,9,true,[['LEARNER',null]]]",
        "[7,8,9,true,[[null,['FetchChosen',[7]]]]]",
        "[7,8,9,true,[['JUDGE',['FetchChosen',[7]]]]]",
        "[7,8,9,true,[['LEARNER',['FetchChosen',[]]]]]"
      })
  void anIncompleteBundleIsAnError(String json) throws IOException {
    byte[] bytes = CBOR.writeValueAsBytes(new ObjectMapper().readTree(json.replace('\'', '"')));

    assertRefused(json, bytes);
  }

  /** Akka carries messages of up to 64 KiB, by an estimate that knows nothing of field names. */
  @Test
  void aMessageWithTheMostFieldNamesFitsIntoAkkasFrame() {
    Ballot ballot = new Ballot(Long.MAX_VALUE, Long.MAX_VALUE, "n".repeat(64), Long.MIN_VALUE);
    Entry noOp = new Entry(Long.MAX_VALUE, ballot, Entry.NO_OP);
    Message promise = new Message.Promise(ballot, 1, Collections.nCopies(512, noOp), 0, 1);

    assertThat(MessageCodec.sizeOf(promise)).isGreaterThan(64 << 10);
    assertThat((long) written(bundle(promise)).length)
        .isLessThan(CONFIG.getBytes("akka.remote.artery.advanced.maximum-frame-size") * 3 / 4);
  }

  @Test
  void aLearnersConfigurationStaysOnItsNode() {
    List<String> nodes = List.of("n1");
    Configuration configuration = Configuration.first(Quorums.majority(nodes), nodes, nodes);

    assertThat(read(written(bundle(new Message.Progress(2, 1, configuration)))))
        .isEqualTo(bundle(new Message.Progress(2, 1)));
  }

  @Test
  void aMissingOrNullFieldIsAnError() throws IOException {
    for (PinnedMessage pinned : PinnedMessage.all()) {
      JsonNode whole = CBOR.readTree(written(bundle(pinned.message())));
      assertEveryFieldIsRequired(whole, whole);
    }
  }

  private static void assertEveryFieldIsRequired(JsonNode whole, JsonNode part) throws IOException {
    if (part instanceof ObjectNode object) {
      for (Map.Entry<String, JsonNode> field : object.deepCopy().properties()) {
        JsonNode value = object.remove(field.getKey());
        assertRefused(whole.toString(), CBOR.writeValueAsBytes(whole));
        object.putNull(field.getKey());
        assertRefused(whole.toString(), CBOR.writeValueAsBytes(whole));
        object.set(field.getKey(), value);
      }
    } else if (part instanceof ArrayNode array) {
      for (int i = 0; i < array.size(); i++) {
        JsonNode value = array.remove(i);
        if (!isListElement(value, array)) {
          assertRefused(whole.toString(), CBOR.writeValueAsBytes(whole));
        }
        array.insertNull(i);
        assertRefused(whole.toString(), CBOR.writeValueAsBytes(whole));
        array.set(i, value);
      }
    }
    for (JsonNode child : part) {
      assertEveryFieldIsRequired(whole, child);
    }
  }

  /**
   * A list may be empty. Each list in a pinned message holds a single value, name, entry or part.
   */
  private static boolean isListElement(JsonNode removed, ArrayNode rest) {
    return rest.isEmpty()
        && (removed.path(0).asText().equals("LEARNER")
            || removed.isBinary()
            || removed.isTextual()
            || removed.has("value"));
  }

  @Test
  void theMalformedMessagesAreDerivedFromValidOnes() {
    assertThat(MalformedMessage.originals()).map(bytes -> read(bytes).ticket()).containsOnly(1L);
  }

  @Test
  void malformedBytesAreRefusedByEveryJacksonSerializer() {
    for (MalformedMessage malformed : MalformedMessage.all()) {
      assertRefused(malformed.fault(), malformed.bytes());
    }
  }

  /** Akka logs and drops a message after an exception, but ends the process after an error. */
  private static void assertRefused(String description, byte[] bytes) {
    Config identifiers = CONFIG.getConfig("akka.actor.serialization-identifiers");
    for (String name : List.of("jackson-cbor", "jackson-cbor-264", "jackson-json")) {
      int serializer = identifiers.getInt(name);
      assertThat(SERIALIZATION.deserialize(bytes, serializer, BUNDLE).isFailure())
          .as("%s refuses %s", name, description)
          .isTrue();
    }
  }

  private static Bundle bundle(Message message) {
    return new Bundle(7, 8, 9, true, List.of(new Bundle.Part(Role.LEARNER, message)));
  }

  private static byte[] written(Bundle message) {
    return SERIALIZATION.serialize(message).get();
  }

  private static Bundle read(byte[] bytes) {
    int serializer = CONFIG.getInt("akka.actor.serialization-identifiers.jackson-cbor");
    return (Bundle) SERIALIZATION.deserialize(bytes, serializer, BUNDLE).get();
  }
}
