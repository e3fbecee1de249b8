package synod.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.cli.Main;

class RestoreCommandTest {
  /** The header of a backup that an earlier build wrote. */
  private static final String EARLIER_BACKUP =
      """
      synod-snapshot=1
      cluster=synod
      cluster-id=01a2b390-dc88-7bab-ab4e-e146ccab4a37
      state-format=3
      log-version=7
      slot=6
      revision=2
      file=000008.sst 1733 6bbda8b7ae751314d933bb58c8434fc436a53e33f0e3c54665d8321ccbc219da
      file=ACKNOWLEDGED 28 8d5e46b06e143d1f43a56fff57a4525cbbd276b4d03de92c3915505540143cd4
      file=CURRENT 16 e91d13722e31f9b06c5df3582cad1ea5b73547ce3dc08b12ed461f095aad48ee
      file=IDENTITY 36 47af3147522a89d15f8bf4863495749c61e8c9fdd107e8e6ab12159ba9343c75
      file=MANIFEST-000010 254 cf4abeb32d4b023f2c4d927e0923a41aeae8c4ea45c45af9f2c32ee539c5b7d6
      file=OPTIONS-000012 8189 2faf2530d7bb26949b987c725e9467ffc7b3a56dbcae328d0e23fd93cd121d85
      sha256=3cc0190bf33580db2f086c492d4d78f82e04333b71961f1b2953e8a7914b66b2
      """;

  @ParameterizedTest
  @ValueSource(strings = {"restore %s n1 --data %s", "cluster restore %s --dir %s"})
  void aBackupOfAnEarlierFormatIsRefusedInOneLine(String command, @TempDir Path directory)
      throws IOException {
    Path backup = Files.writeString(directory.resolve("backup"), EARLIER_BACKUP);
    Path target = directory.resolve("target");
    StringWriter err = new StringWriter();

    int exitCode =
        Main.commandLine()
            .setErr(new PrintWriter(err, true))
            .execute(command.formatted(backup, target).split(" "));

    assertThat(exitCode).isEqualTo(1);
    assertThat(err.toString())
        .hasLineCount(1)
        .startsWith("synod: backup " + backup)
        .contains("has format 3", "export the keys with the build that wrote them");
    assertThat(target).doesNotExist();
  }
}
