package synod.node.message;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.javadsl.Adapter;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializer;
import akka.serialization.Serializers;
import akka.serialization.jackson.JacksonCborSerializer;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import synod.node.config.ConfigFiles;

/** Tests that the CBOR messages between nodes are unchanged by a serialization round trip. */
class MessageSerializationTest {
  private static final Config CONFIG =
      ConfigFactory.parseString("akka.actor.provider = local")
          .withFallback(ConfigFiles.DEFAULT.load());
  private static final ActorTestKit KIT = ActorTestKit.create("serialization", CONFIG);
  private static final Serialization SERIALIZATION =
      SerializationExtension.get(Adapter.toClassic(KIT.system()));

  @AfterAll
  static void end() {
    KIT.shutdownTestKit();
  }

  @Test
  void theMessagesBetweenNodesArriveAsTheyWereSent() {
    for (RelayMessage.Kind kind : RelayMessage.Kind.values()) {
      RelayMessage.FromNode sent =
          new RelayMessage.FromNode("n1", kind, Long.MIN_VALUE, new byte[] {0, -1});
      assertThat(transported(sent)).usingRecursiveComparison().isEqualTo(sent);
    }
  }

  private static Object transported(Object message) {
    Serializer serializer = SERIALIZATION.findSerializerFor(message);
    assertThat(serializer).isInstanceOf(JacksonCborSerializer.class);
    return SERIALIZATION
        .deserialize(
            serializer.toBinary(message),
            serializer.identifier(),
            Serializers.manifestFor(serializer, message))
        .get();
  }
}
