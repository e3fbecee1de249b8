package synod.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.cli.io.Text.utf8;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.cli.transfer.format.Row;

class RepeatedKeysTest {
  private static final int KEYS = 50_000;

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(ints = {KEYS / 7, RepeatedKeys.ROWS_PER_ROUND})
  void exactlyTheRepetitionsAreFoundInAnyNumberOfRounds(int rowsPerRound) {
    try (Spool rows = new Spool(directory)) {
      for (int i = 0; i < KEYS + 100; i++) {
        rows.add(new Row(i + 1, utf8("key" + i % KEYS), utf8("value" + i % KEYS)));
      }

      assertThat(RepeatedKeys.find(rows, rowsPerRound).stream())
          .hasSize(100)
          .allMatch(index -> index >= KEYS);

      rows.add(new Row(99_999, utf8("key4000"), utf8("other")));
      assertThatThrownBy(() -> RepeatedKeys.find(rows, rowsPerRound))
          .hasMessageStartingWith("line 99999: the key \"key4000\" has another value in line 4001");
    }
    assertThat(directory).isEmptyDirectory();
  }
}
