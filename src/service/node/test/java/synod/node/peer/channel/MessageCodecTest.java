package synod.node.peer.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.model.bytes.CodecException;
import synod.paxos.Message;
import synod.paxos.Role;

class MessageCodecTest {
  static Stream<Message> messages() {
    return Messages.ofEveryKind(1_000);
  }

  private static Class<?>[] kinds() {
    return Stream.of(Message.class.getPermittedSubclasses())
        .flatMap(protocol -> Stream.of(protocol.getPermittedSubclasses()))
        .distinct()
        .toArray(Class<?>[]::new);
  }

  @Test
  void everyMessageOfTheProtocolHasAnEncoding() {
    Set<Class<?>> tested = messages().map(Object::getClass).collect(Collectors.toSet());
    assertThat(tested).containsExactlyInAnyOrder(kinds());
  }

  @ParameterizedTest
  @MethodSource("messages")
  void aMessageArrivesAsItWasSentAndForTheSameRole(Message message) {
    for (Role role : Role.values()) {
      byte[] bytes = written(role, message);
      MessageCodec.Addressed read = MessageCodec.read(new ByteReader(bytes));

      assertThat(read.role()).isEqualTo(role);
      assertThat(read.message()).usingRecursiveComparison().isEqualTo(message);
      assertThat((long) bytes.length).isLessThanOrEqualTo(2 * MessageCodec.sizeOf(message) + 600);
    }
  }

  @ParameterizedTest
  @MethodSource("messages")
  void aMessageWithOneByteMoreIsRefusedOrHoldsItInItsValue(Message message) {
    byte[] bytes = written(Role.ACCEPTOR, message);
    byte[] longer = Arrays.copyOf(bytes, bytes.length + 1);
    try {
      assertThat(written(Role.ACCEPTOR, MessageCodec.read(new ByteReader(longer)).message()))
          .isEqualTo(longer);
    } catch (CodecException refused) {
      assertThat(refused).hasMessageContaining("malformed");
    }
  }

  @Test
  void everyMessageKeepsItsBytes() {
    assertThat(PinnedMessage.all())
        .extracting(pinned -> (Object) pinned.message().getClass())
        .containsExactlyInAnyOrder((Object[]) kinds());
    for (PinnedMessage pinned : PinnedMessage.all()) {
      assertThat(HexFormat.of().formatHex(written(Role.ACCEPTOR, pinned.message())))
          .as(pinned.json())
          .isEqualTo("00" + pinned.channelHex());
    }
  }

  @Test
  void everyRoleKeepsItsNumber() {
    assertThat(Stream.of(Role.ACCEPTOR, Role.PROPOSER, Role.LEARNER, Role.GATEWAY))
        .extracting(role -> (int) written(role, new Message.ProposerDown())[0])
        .containsExactly(0, 1, 2, 3);
  }

  @Test
  void garbageIsRefusedWithACodecExceptionAndNothingElse() {
    Random random = new Random(1);
    for (int i = 0; i < 20_000; i++) {
      byte[] garbage = new byte[random.nextInt(60)];
      random.nextBytes(garbage);
      if (garbage.length > 1) {
        garbage[0] &= 3;
        garbage[1] &= 31;
      }
      try {
        MessageCodec.read(new ByteReader(garbage));
      } catch (CodecException expected) {
        // Any other exception fails the test.
      }
    }
    assertThatThrownBy(() -> MessageCodec.read(new ByteReader(new byte[] {0, 99})))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("no message of kind 99");
  }

  private static byte[] written(Role role, Message message) {
    ByteWriter to = new ByteWriter();
    MessageCodec.write(to, role, message);
    return to.toBytes();
  }
}
