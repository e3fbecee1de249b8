package synod.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import synod.cli.io.Failures;
import synod.testkit.PackagedNodes;

/** Checks that all metrics are measured on a real node. Does not check performance. */
@Timeout(120)
class WatchBenchCommandTest {
  @TempDir private Path directory;
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int run(String... options) {
    return new CommandLine(new WatchBenchCommand())
        .setExecutionExceptionHandler(new Failures())
        .setOut(new PrintWriter(out))
        .setErr(new PrintWriter(err))
        .execute(options);
  }

  @Tag("nightly")
  @Test
  void everyWatchReceivesEveryPutAndIdleMemoryIsMeasured() throws Exception {
    PackagedNodes.use();
    Path file = directory.resolve("r.json");

    int exitCode =
        run(
            "--targets=grpc",
            "--nodes=1",
            "--watches=20",
            "--idle=2000",
            "--clients=4",
            "--rate=50",
            "--rounds=2",
            "--seconds=1",
            "--warm-up=0",
            "--dir=" + directory,
            "--json=" + file);

    assertThat(exitCode).withFailMessage(() -> out + "\n" + err).isZero();
    JsonNode json = new ObjectMapper().readTree(file.toFile());
    JsonNode rounds = json.path("rounds");
    assertThat(rounds.findValuesAsText("events")).containsExactly("1000.0", "1000.0");
    assertThat(rounds.at("/0/p50Micros").asDouble()).isBetween(10.0, 10_000_000.0);
    assertThat(rounds.at("/0/serverCpuMillisPer1000").asDouble()).isPositive();
    assertThat(rounds.at("/3/liveMiB").asDouble())
        .isGreaterThan(rounds.at("/2/liveMiB").asDouble());
    assertThat(rounds.at("/3/residentMiB").asDouble()).isPositive();
    assertThat(out.toString()).contains("20 watches", "2000 idle watches");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--targets=http | --targets: grpc, etcd or grpc:FILE.jar, not \"http\"",
        "--targets=raft | unknown target \"raft\"",
        "--watches=150 | --watches: a multiple of --clients 100",
        "--idle=0 | --idle",
        "--clients=0 | --clients",
        "--rate=0 | --rate",
        "--rounds=0 | --rounds",
        "--seconds=0 | --seconds",
        "--warm-up=-1 | --warm-up",
        "--nodes=0 | --nodes"
      })
  void anInvalidOptionIsReportedAndNothingStarts(String options, String named) {
    int exitCode = run(options.strip().split(" "));

    assertThat(exitCode).isEqualTo(CommandLine.ExitCode.USAGE);
    assertThat(err.toString()).contains(named.strip());
  }
}
