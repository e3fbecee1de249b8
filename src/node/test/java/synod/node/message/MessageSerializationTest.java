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
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import synod.node.config.ConfigFiles;
import synod.node.maintenance.HousekeepingActor;
import synod.node.membership.FormationActor;
import synod.paxos.DiskHistory;
import synod.paxos.acceptor.Formation.Standing;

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
    DiskHistory history = new DiskHistory(List.of(new DiskHistory.Mark(1, Long.MIN_VALUE)));
    Map<String, DiskHistory> disks = Map.of("n1", history);
    List.of(
            new FormationActor.Ask("f", "n1", Long.MAX_VALUE, null, Map.of()),
            new FormationActor.Ask("f", "n1", 1, "cluster", disks),
            new FormationActor.Answer(
                "f", "n2", 1, Standing.UNFORMED.code(), null, "", "n1/1/1", Map.of()),
            new FormationActor.Answer(
                "f", "n2", 1, Standing.MEMBER.code(), "cluster", "ab", "n1/1/1", disks),
            new HousekeepingActor.AskUsersState("f", "n1"),
            new HousekeepingActor.UsersState("f", 3, true),
            new HousekeepingActor.ShortOfSpace("f", "n1", true, false))
        .forEach(sent -> assertSame(transported(sent), sent));
  }

  /** Compares field by field, so that a failure does not print megabytes of data. */
  private static void assertSame(Object arrived, Object sent) {
    try {
      assertThat(difference(arrived, sent, "message")).isEmpty();
    } catch (ReflectiveOperationException e) {
      throw new AssertionError(e);
    }
  }

  private static String difference(Object a, Object b, String where)
      throws ReflectiveOperationException {
    if (a instanceof Map) {
      return a.equals(b) ? "" : where;
    }
    if (a == null || b == null || a.getClass() != b.getClass() && !(a instanceof List)) {
      return a == b ? "" : where;
    }
    if (a instanceof byte[] bytes) {
      return Arrays.equals(bytes, (byte[]) b) ? "" : where;
    }
    if (a instanceof List<?> list) {
      List<?> other = (List<?>) b;
      for (int i = 0; i < Math.min(list.size(), other.size()); i++) {
        String inside = difference(list.get(i), other.get(i), where + "[" + i + "]");
        if (!inside.isEmpty()) {
          return inside;
        }
      }
      return list.size() == other.size() ? "" : where + ".size";
    }
    if (a instanceof Record) {
      for (RecordComponent component : a.getClass().getRecordComponents()) {
        component.getAccessor().setAccessible(true);
        String inside =
            difference(
                component.getAccessor().invoke(a),
                component.getAccessor().invoke(b),
                where + "." + component.getName());
        if (!inside.isEmpty()) {
          return inside;
        }
      }
      return "";
    }
    return a.equals(b) ? "" : where + ": " + a + " is not " + b;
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
