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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.model.RequestLimits;
import synod.node.cluster.FormationActor;
import synod.node.cluster.HousekeepingActor;
import synod.node.config.ConfigFiles;
import synod.node.runtime.Reassembler;
import synod.paxos.DiskHistory;
import synod.paxos.Message;
import synod.paxos.acceptor.Formation.Standing;
import synod.wire.MessageCodec;
import synod.wire.Messages;

/**
 * Every message survives serialization at both its minimum and maximum size, and never exceeds the
 * frame size limit.
 */
class MessageSerializationTest {
  private static final Config CONFIG =
      ConfigFactory.parseString("akka.actor.provider = local")
          .withFallback(ConfigFiles.DEFAULT.load());
  private static final ActorTestKit KIT = ActorTestKit.create("serialization", CONFIG);
  private static final Serialization SERIALIZATION =
      SerializationExtension.get(Adapter.toClassic(KIT.system()));
  private static final int PART_BYTES = CONFIG.getBytes("synod.limits.part-bytes").intValue();
  private static final int FRAME_BYTES =
      CONFIG.getBytes("akka.remote.artery.advanced.maximum-frame-size").intValue();
  private static final int BATCH_BYTES = CONFIG.getBytes("synod.limits.max-batch-bytes").intValue();

  /** The largest possible batch: an almost full batch plus a value of the maximum size. */
  private static final byte[] LARGEST =
      filled(BATCH_BYTES + RequestLimits.DEFAULT_BYTES + RequestLimits.KEY_ALLOWANCE + 1024);

  @AfterAll
  static void end() {
    KIT.shutdownTestKit();
  }

  private static byte[] filled(int size) {
    byte[] bytes = new byte[size];
    Arrays.fill(bytes, (byte) 0xff);
    return bytes;
  }

  static Stream<Message> messages() {
    return Messages.ofEveryKind(LARGEST.length);
  }

  @Test
  void noMessageOfTheProtocolIsLeftOut() {
    Set<Class<?>> tested = messages().map(Object::getClass).collect(Collectors.toSet());
    assertThat(tested).containsExactlyInAnyOrder(Message.class.getPermittedSubclasses());
  }

  @ParameterizedTest
  @MethodSource("messages")
  void aMessageOfAnySizeArrivesAsItWasSentInFramesThatFit(Message message) {
    Reassembler assembler = new Reassembler();
    Optional<Message> whole = Optional.empty();
    for (Fragment part : fragments(1, message)) {
      Envelope sent = new Envelope(Envelope.VERSION, "0123456789abcdef", "cluster", "n1", 0, part);
      assertThat(SERIALIZATION.serialize(sent).get().length).isLessThan(FRAME_BYTES - 4_096);
      Envelope arrived = (Envelope) transported(sent);
      assertSame(arrived, sent);
      whole = assembler.add(arrived.fragment());
    }
    assertSame(whole.orElseThrow(), message);
  }

  private static List<Fragment> fragments(long id, Message message) {
    return Fragment.split(1, id, MessageCodec.encode(message), PART_BYTES);
  }

  @Test
  void partsOfSeveralMessagesMayComeInAnyOrderAndTwice() {
    List<Fragment> parts = new ArrayList<>();
    for (long id = 1; id <= 3; id++) {
      parts.addAll(fragments(id, new Message.Submit(1, id, LARGEST)));
    }
    parts.addAll(parts.subList(0, parts.size() / 3 - 1));
    Collections.reverse(parts);

    Reassembler assembler = new Reassembler();
    List<Long> ids = new ArrayList<>();
    for (Fragment part : parts) {
      assembler.add(part).ifPresent(whole -> ids.add(((Message.Submit) whole).id()));
    }
    assertThat(ids).containsExactlyInAnyOrder(1L, 2L, 3L);
  }

  @Test
  void aMessageThatCannotBeDecodedIsDropped() {
    assertThat(new Reassembler().add(new Fragment(1, 1, 0, 1, new byte[] {99}))).isEmpty();
  }

  @Test
  void partsWithAnInvalidIndexOrCountAreDropped() {
    Reassembler assembler = new Reassembler();
    assertThat(assembler.add(part(-1, 2))).isEmpty();
    assertThat(assembler.add(part(2, 2))).isEmpty();
    assertThat(assembler.add(part(0, 0))).isEmpty();
    assertThat(assembler.add(part(0, Integer.MAX_VALUE))).isEmpty();
  }

  @Test
  void emptyPartsCountTowardsTheLimitOfIncompleteMessages() {
    List<Fragment> parts = fragments(1, new Message.Submit(1, 1, new byte[PART_BYTES]));
    Reassembler assembler = new Reassembler();
    assembler.add(parts.get(0));

    for (int id = 0; id < 1_000; id++) {
      assembler.add(new Fragment(2, id, 0, 4_096, new byte[0]));
    }

    assertThat(assembler.add(parts.get(1))).as("the oldest was dropped").isEmpty();
  }

  private static Fragment part(int index, int count) {
    return new Fragment(1, 1, index, count, new byte[] {1});
  }

  @Test
  void theOtherMessagesBetweenNodesArriveAsTheyWereSent() {
    DiskHistory history = new DiskHistory(List.of(new DiskHistory.Mark(1, Long.MIN_VALUE)));
    Map<String, DiskHistory> disks = Map.of("n1", history);
    List.of(
            new FormationActor.Ask("f", "n1", Long.MAX_VALUE, null, Map.of()),
            new FormationActor.Ask("f", "n1", 1, "cluster", disks),
            new FormationActor.Answer("f", "n2", 1, Standing.UNFORMED, null, "", Map.of()),
            new FormationActor.Answer("f", "n2", 1, Standing.MEMBER, "cluster", "ab", disks),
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
