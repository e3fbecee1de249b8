package synod.store.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import synod.model.internal.Command;
import synod.model.internal.SessionId;

class DescriptionsTest {
  private static byte[] entry(Command... commands) {
    List<SessionCommand> sent =
        Stream.of(commands)
            .map(each -> new SessionCommand(1, new SessionId(1, 0), 1, 0, each))
            .toList();
    return EntryCodec.encode(0, List.of(BatchCodec.encode(1, "n1", sent)));
  }

  private static Command put(String key) {
    return new Command.Put(
        key.getBytes(UTF_8), "secret".getBytes(UTF_8), Command.Condition.NONE, false);
  }

  @Test
  void anEntryShowsItsFirstWritesWithoutValuesOrInternalCommands() {
    assertThat(
            Descriptions.entry(
                entry(new Command.Tick(), put("a/é"), put("b c"), put("d"), put("e"), put("f"))))
        .isEqualTo("PUT a/é, PUT \"b c\", PUT d and 2 more");
    assertThat(Descriptions.writes(entry(new Command.Tick(), new Command.KeepAlive()))).isEmpty();
    assertThat(Descriptions.entry(new byte[] {99})).isEqualTo("an unreadable entry");
  }

  @Test
  void aKeyCannotForgeOrFloodALine() {
    assertThat(Descriptions.of(put("a\n\"\033" + (char) 0x202e)))
        .isEqualTo("PUT \"a\\x0a\\x22\\x1b\\xe2\\x80\\xae\"");
    assertThat(Descriptions.of(put("\n".repeat(30_000))))
        .hasSizeLessThan(300)
        .endsWith("\"... (a key of 30000 B)");
  }
}
