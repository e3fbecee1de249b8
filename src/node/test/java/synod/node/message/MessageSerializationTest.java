package synod.node.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.javadsl.Adapter;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.NotSerializableException;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import synod.node.config.ConfigFiles;

/** Tests which messages Akka can deserialize. */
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

  /** Only the peer channel knows who has sent such a message. */
  @Test
  void aMessageForTheRelayCannotArriveThroughAkka() {
    assertThatThrownBy(() -> SERIALIZATION.serializerFor(RelayMessage.FromNode.class))
        .isInstanceOf(NotSerializableException.class);
  }

  @Test
  void aFieldThatALaterReleaseHasAddedIsIgnored() throws Exception {
    Class<?> type = Class.forName("synod.node.peer.RoleDirectory$Roles");
    byte[] message =
        new CBORMapper()
            .writeValueAsBytes(Map.of("ticket", 7, "askedAt", 1, "roles", Map.of(), "later", 1));

    assertThat(SERIALIZATION.deserialize(message, type).get().toString()).contains("ticket=7");
  }
}
