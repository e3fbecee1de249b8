package synod.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import synod.bench.report.Figure;
import synod.cli.io.Failures;
import synod.testkit.PackagedNodes;

/**
 * Checks that all metrics are measured on a real cluster with a small data set. Does not check
 * performance.
 */
@Timeout(300)
class RecoveryCommandTest {
  @TempDir private Path directory;
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int run(String... options) {
    return new CommandLine(new RecoveryCommand())
        .setExecutionExceptionHandler(new Failures())
        .setOut(new PrintWriter(out))
        .setErr(new PrintWriter(err))
        .execute(options);
  }

  @Tag("nightly")
  @Test
  void snapshotsRestartsAndANodeThatLostItsDiskAreMeasured() throws Exception {
    PackagedNodes.use();
    Path file = directory.resolve("r.json");

    int exitCode =
        run(
            "--state-bytes=1MiB",
            "--rounds=1",
            "--seconds=1",
            "--rate=200",
            "--outstanding=8",
            "--dir=" + directory,
            "--json=" + file);

    assertThat(exitCode).withFailMessage(() -> out + "\n" + err).isZero();
    JsonNode json = new ObjectMapper().readTree(file.toFile());
    assertThat(json.path("partial").asBoolean()).isFalse();
    assertThat(json.path("rounds"))
        .hasSize(EnumSet.range(Figure.BACKUP_PAUSE, Figure.WIPED_TO_READY).size());
    for (JsonNode round : json.path("rounds")) {
      // The data set is so small that its transfer may finish before any put completes.
      boolean positive = !round.has("meanwhilePerSecond") && !round.has("catchUpKeptPercent");
      assertThat(round)
          .filteredOn(JsonNode::isNumber)
          .as(round.toString())
          .singleElement()
          .matches(value -> value.asDouble() >= (positive ? Double.MIN_VALUE : 0));
    }
    assertThat(out.toString()).contains("at most 50", "at least 80", "MOST");
    try (var files = Files.list(directory)) {
      assertThat(files.filter(Files::isDirectory)).isEmpty();
    }
  }

  @Test
  void aStateForWhichThereIsNoRoomIsRefused() {
    assertThat(run("--state-bytes=1000GiB", "--value-bytes=1048576", "--dir=" + directory))
        .isEqualTo(1);

    assertThat(out.toString()).contains("has room for").contains("smaller --state-bytes");
    assertThat(directory).isEmptyDirectory();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--state-bytes=big | 'big' is not a size",
        "--state-bytes=10 | --state-bytes",
        "--value-bytes=0 | --value-bytes",
        "--nodes=2 | --nodes",
        "--rounds=0 | --rounds",
        "--rate=0 | --rate",
        "--outstanding=0 | --outstanding",
        "--seconds=soon | soon",
        "--json=/nowhere/r.json | /nowhere/r.json is a directory, or its parent directory doesn't exist"
      })
  void anInvalidOptionIsReportedAndNothingStarts(String options, String named) {
    assertThat(run(options.strip().split(" "))).isEqualTo(CommandLine.ExitCode.USAGE);
    assertThat(err.toString()).contains(named.strip());
  }
}
