package synod.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import synod.benchmarks.cluster.IsolatedSynodServers;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Failures;
import synod.testsupport.PackagedNodes;

/**
 * Checks that the benchmark injects leader faults, sees a failover and restores the cluster. Does
 * not check how fast the failover is.
 */
@Timeout(300)
class FailoverCommandIT {
  private static final BiFunction<Path, Integer, IsolatedSynodServers> NOT_HERE =
      (where, nodes) -> {
        throw new CommandFailedException("no machines here");
      };

  @TempDir private Path directory;
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int run(String... options) {
    return new CommandLine(new FailoverCommand(NOT_HERE))
        .setExecutionExceptionHandler(new Failures())
        .setOut(new PrintWriter(out))
        .setErr(new PrintWriter(err))
        .execute(options);
  }

  @Tag("nightly")
  @Test
  void writesPauseAndResumeAfterEachLeaderLoss() throws Exception {
    PackagedNodes.use();
    Path file = directory.resolve("r.json");

    int exitCode = run("--trials=1", "--warm-up=1s", "--dir=" + directory, "--json=" + file);

    assertThat(exitCode).withFailMessage(() -> out + "\n" + err).isZero();
    JsonNode trials = new ObjectMapper().readTree(file.toFile()).path("rounds");
    assertThat(trials.findValuesAsText("scenario")).containsExactly("kill", "pause");
    for (JsonNode trial : trials) {
      // A failover takes a minimum amount of time, because the old leader's failure must be
      // detected first.
      assertThat(trial.path("gapMillis").asDouble()).isBetween(20.0, 60_000.0);
      assertThat(trial.path("clientGapMillis").asDouble())
          .isGreaterThanOrEqualTo(trial.path("gapMillis").asDouble());
    }
    assertThat(out.toString()).contains("synod", "kill", "MEDIAN");
    // An unsupported fault is reported before the trials start.
    assertThat(out.toString()).contains("without synod, cut: no machines here");
    assertThat(err.toString())
        .containsSubsequence("without synod, cut: no machines here", "synod, kill");
    try (var files = Files.list(directory)) {
      assertThat(files.filter(Files::isDirectory)).isEmpty();
    }
  }

  @Test
  void aMissingEtcdIsReportedBeforeAnythingStarts() throws Exception {
    assertThat(run("--targets=synod,etcd", "--etcd=/no/such/etcd", "--dir=" + directory))
        .isEqualTo(1);

    assertThat(err.toString()).contains("/no/such/etcd");
    assertThat(directory).isEmptyDirectory();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--targets=raft | unknown target \"raft\"",
        "--how=flood | --how",
        "--targets=etcd --how=cut | cut needs the target synod",
        "--tls | use --how=kill",
        "--trials=0 | --trials",
        "--nodes=2 | --nodes"
      })
  void anInvalidOptionIsReportedAndNothingStarts(String options, String named) {
    assertThat(run(options.strip().split(" "))).isEqualTo(CommandLine.ExitCode.USAGE);
    assertThat(err.toString()).contains(named.strip());
  }
}
