package synod.model.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.model.request.KvCommandCodec;

/**
 * Checks the rules for commands that the compiler cannot check. The test finds the commands by
 * reflection, so it covers a new command without being changed.
 */
class EveryCommandTest {
  private static final Map<Class<?>, Object> SAMPLES =
      Map.of(
          boolean.class,
          true,
          String.class,
          "text",
          List.class,
          List.of(7L),
          Command.Condition.class,
          new Command.Condition.ModRevision(5),
          Transaction.class,
          new Transaction(List.of(), List.of(), List.of()),
          AccessControl.class,
          AccessControl.NONE,
          Principal.class,
          Principal.NODE,
          Command.class,
          new Command.KeepAlive());

  private final List<Command> commands =
      records(Command.class).map(type -> command(type, 10)).toList();

  @Test
  void everyCommandHasItsOwnKindAndCode() {
    assertThat(commands).map(Command::kind).containsExactlyInAnyOrder(CommandKind.values());
    assertThat(commands).map(command -> command.kind().code()).doesNotHaveDuplicates();
  }

  @Test
  void theCommandsOfTheFirstFormatAreFinal() {
    assertThat(Stream.of(CommandKind.values()).filter(kind -> kind.featureLevel() <= 1))
        .map(kind -> kind.code() + "=" + kind)
        .as("the commands of level 1; a new command needs a later feature level")
        .containsExactlyInAnyOrder(
            ("1=PUT 2=DELETE 3=OPEN_SESSION 4=KEEP_ALIVE 5=CLOSE_SESSION 6=RAISE_VERSION 7=COMPACT"
                    + " 8=REPORT_STATE 10=TRANSACT 11=GRANT_LEASE 12=RENEW_LEASES 13=REVOKE_LEASE"
                    + " 14=TICK 15=SET_ACCESS 16=AUTHORIZED 17=CONFIGURE 19=PUBLISH")
                .split(" "));
  }

  @Test
  void thisReleaseSupportsTheFormatOfEveryCommand() {
    for (CommandKind kind : CommandKind.values()) {
      assertThat(FeatureLevel.LATEST)
          .as("FeatureLevel.LATEST, which %s needs", kind)
          .isGreaterThanOrEqualTo(kind.featureLevel());
    }
  }

  @Test
  void everyFieldOfEveryCommandIsEncoded() {
    for (Command command : commands) {
      ByteWriter encoded = new ByteWriter();
      KvCommandCodec.writeCommand(encoded, command);
      assertThat(KvCommandCodec.readCommand(new ByteReader(encoded.toBytes())))
          .as("%s after KvCommandCodec has written and read it", command.kind())
          .usingRecursiveComparison()
          .isEqualTo(command);
    }
  }

  @Test
  void everyArrayCountsAsPayload() throws ReflectiveOperationException {
    for (Command command : commands) {
      int bytes = 0;
      for (RecordComponent field : command.getClass().getRecordComponents()) {
        bytes += field.getAccessor().invoke(command) instanceof byte[] array ? array.length : 0;
      }
      assertThat(command.payloadBytes())
          .as("payloadBytes() of %s", command.kind())
          .isGreaterThanOrEqualTo(bytes);
    }
  }

  @Test
  void theSizeLimitAppliesToEveryClientCommandWithAnArray() {
    for (Command command : commands) {
      boolean hasArray =
          Stream.of(command.getClass().getRecordComponents())
              .anyMatch(field -> field.getType() == byte[].class);
      if (hasArray && !(command instanceof Command.Internal)) {
        assertThat(RequestLimits.of(1, 1).checkSize(command))
            .as("the refusal of a large %s, which must not be Keyless", command.kind())
            .isPresent();
      }
    }
  }

  @Test
  void everyWriteOfAKeyNeedsAPermission() {
    AccessControl.User root = new AccessControl.User("", 1, new TreeSet<>(List.of("root")));
    AccessControl.User guest = new AccessControl.User("", 1, new TreeSet<>());
    AccessControl access =
        new AccessControl(
            1,
            true,
            new byte[1],
            new TreeMap<>(Map.of("root", root, "guest", guest)),
            new TreeMap<>());

    assertThat(records(Command.KeyWrite.class).map(type -> command(type, 10)))
        .isNotEmpty()
        .allSatisfy(
            write ->
                assertThat(access.authorize(new Principal("guest", 1), write))
                    .as("AccessCheck's verdict on %s", write.kind())
                    .isEqualTo(AccessControl.Verdict.DENIED));
  }

  @Test
  void everyWriteOfAKeyRefusesAnEmptyKey() {
    // The key is the first field, so that it gets the length 0.
    assertThat(records(Command.KeyWrite.class).map(type -> command(type, 0)))
        .isNotEmpty()
        .allSatisfy(
            write ->
                assertThat(KvLimits.check(write).orElse(""))
                    .as("KvLimits' refusal of %s with an empty key", write.kind())
                    .contains("key"));
  }

  private static Stream<Class<?>> records(Class<?> type) {
    return type.isRecord()
        ? Stream.of(type)
        : Stream.of(type.getPermittedSubclasses()).flatMap(EveryCommandTest::records);
  }

  /** Creates a command whose numbers and arrays all differ, so that swapped fields are noticed. */
  private static Command command(Class<?> type, int first) {
    Class<?>[] fields =
        Stream.of(type.getRecordComponents())
            .map(RecordComponent::getType)
            .toArray(Class<?>[]::new);
    Object[] values = new Object[fields.length];
    Arrays.setAll(values, i -> sample(fields[i], first + i));
    try {
      return (Command) type.getDeclaredConstructor(fields).newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot create a sample of " + type, e);
    }
  }

  private static Object sample(Class<?> type, int number) {
    if (type == byte[].class) {
      return new byte[number];
    } else if (type == int.class || type == long.class) {
      return number;
    }
    assertThat(SAMPLES).as("EveryCommandTest.SAMPLES").containsKey(type);
    return SAMPLES.get(type);
  }
}
