package synod.membership.transcript;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs each {@link Transcript} of the membership protocol, and compares its output with the file.
 * With {@code -Drewrite=true}, the test writes the new output to the file instead.
 */
class TranscriptTest {
  static List<Path> transcripts() throws IOException {
    try (Stream<Path> files = Files.walk(Path.of("test", "transcripts"))) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("transcripts")
  void theProtocolBehavesAsRecorded(Path file) throws IOException {
    String output = Transcript.run(Files.readAllLines(file));

    if (Boolean.getBoolean("rewrite")) {
      Files.writeString(file, output);
    }
    assertThat(file)
        .as("if the new behavior is intended, record it with -Drewrite=true")
        .hasContent(output);
  }
}
