package synod.cli.logs;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each letter stands for a line, and two lines fill a part. */
class LogRotationTest {
  private static final String STAMP = "2020-01-02 10:00:00.000000Z INFO  ";

  @TempDir Path directory;
  private final List<String> remarks = new ArrayList<>();
  private Path log;
  private LogRotation rotation;

  @BeforeEach
  void create() {
    log = directory.resolve("n1.log");
    rotation = new LogRotation(log, 2L * STAMP.length());
  }

  @Test
  void onlyTheLatestPartsAreKeptAndAReaderSaysSo() throws IOException {
    write("abcdefghijk");

    assertThat(directory.toFile().list())
        .containsOnly("n1.log", "n1.log.part-3", "n1.log.part-4", "n1.log.part-5");
    try (LogFile reader = new LogFile(log, false, remarks::add)) {
      assertThat(read(reader)).isEqualTo("efghijk");
    }
    assertThat(remarks).singleElement().asString().contains("n1.log.part-3 were deleted");
  }

  @Test
  void aFollowerGetsEveryLineOrLearnsOfTheGap() throws IOException {
    write("a");
    try (LogFile reader = new LogFile(log, true, remarks::add)) {
      assertThat(read(reader)).isEqualTo("a");
      write("bcdef");
      assertThat(read(reader)).isEqualTo("bcdef");
      assertThat(remarks).isEmpty();
      write("ghijklmno");
      assertThat(read(reader)).isEqualTo("ijklmno");
      assertThat(remarks).hasSize(1);
    }
  }

  @Test
  void noLineIsReadTwiceBetweenTheCopyAndTheTruncation() throws IOException {
    write("ab");
    Files.copy(log, LogRotation.part(log, 1));
    try (LogFile reader = new LogFile(log, true, remarks::add)) {
      assertThat(read(reader)).isEqualTo("ab");
      Files.writeString(log, "");
      write("c");
      assertThat(read(reader)).isEqualTo("c");
    }
  }

  @Test
  void aFailedRotationLosesNothingAndIsRepeated() throws IOException {
    Path obstacle = Files.createDirectories(directory.resolve("n1.log.part-tmp/obstacle"));
    write("abc");
    Files.delete(obstacle);
    write("de");

    assertThat(LogRotation.part(log, 1)).content().hasLineCount(4);
    assertThat(log).hasContent(STAMP + "e");
    assertThat(remarks).singleElement().asString().contains("cannot be rotated");
  }

  private void write(String letters) throws IOException {
    for (int i = 0; i < letters.length(); i++) {
      rotation.rotateIfFull(remarks::add);
      Files.writeString(log, STAMP + letters.charAt(i) + "\n", CREATE, APPEND);
    }
  }

  private static String read(LogFile reader) throws IOException {
    StringBuilder letters = new StringBuilder();
    for (LogFile.Line line = reader.peek(); line != null; line = reader.peek()) {
      letters.append(line.message());
      reader.skip();
    }
    return letters.toString();
  }
}
