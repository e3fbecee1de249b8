package synod.node.message;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.javadsl.Adapter;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.NotSerializableException;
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
}
