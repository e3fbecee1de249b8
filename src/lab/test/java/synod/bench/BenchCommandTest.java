package synod.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import synod.bench.cluster.EtcdServers;
import synod.cli.io.Failures;
import synod.testkit.PackagedNodes;

/**
 * Runs short benchmarks on real processes. Checks that all metrics are measured and reported, but
 * does not check performance.
 */
@Timeout(300)
class BenchCommandTest {
  @TempDir private Path directory;
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int run(String... options) {
    return new CommandLine(new BenchCommand())
        .setExecutionExceptionHandler(new Failures())
        .setOut(new PrintWriter(out))
        .setErr(new PrintWriter(err))
        .execute(options);
  }

  private JsonNode json() throws Exception {
    return new ObjectMapper().readTree(directory.resolve("r.json").toFile());
  }

  @Tag("nightly")
  @Test
  void aShortRunOnThreeNodesMeasuresEveryLoadThroughBothClients() throws Exception {
    PackagedNodes.use();
    int exitCode =
        run(
            "--targets=synod,grpc",
            "--compare=grpc",
            "--operations=put,get,mix",
            "--outstanding=4",
            "--keys=50",
            "--rounds=2",
            "--seconds=1",
            "--warm-up=0.5",
            "--warm-up-passes=2",
            "--seed=1",
            "--dir=" + directory,
            "--json=" + directory.resolve("r.json"));

    assertThat(exitCode).withFailMessage(() -> err.toString()).isZero();
    JsonNode json = json();
    assertThat(json.path("partial").asBoolean()).isFalse();
    assertThat(json.path("rounds")).hasSize(12);
    assertThat(json.path("rounds").findValuesAsText("target").subList(0, 4))
        .containsExactly("synod", "grpc", "synod", "grpc");
    for (JsonNode round : json.path("rounds")) {
      assertThat(round.path("perSecond").asDouble()).isPositive();
      assertThat(round.path("p50Micros").asDouble()).isPositive();
      assertThat(round.path("failed").asInt()).isZero();
      assertThat(round.path("serverCpuMillisPer1000").asDouble()).isPositive();
      assertThat(round.path("residentMiB").asDouble()).isPositive();
      // A put is flushed on at least two nodes, and at most four puts share a flush. A get causes
      // no flush, but its round may include a burst of background writes.
      double flushes = round.path("flushesPerOperation").asDouble();
      if (round.path("operation").asText().equals("get")) {
        assertThat(flushes).isLessThan(2.0 / 4);
      } else if (round.path("operation").asText().equals("put")) {
        assertThat(flushes).isBetween(2.0 / 4, 6.0);
      }
    }
    assertThat(json.path("ratios").findValuesAsText("target")).containsOnly("synod");
    assertThat(out.toString()).contains("put 4", "mix 4", "Against grpc", "synod ");
    assertThat(leftBehind()).isEmpty();
  }

  @Tag("nightly")
  @Test
  void everySizeGetsItsOwnClusters() throws Exception {
    PackagedNodes.use();
    int exitCode =
        run(
            "--targets=grpc,synod",
            "--operations=txn",
            "--outstanding=4",
            "--clients=4",
            "--keys=20",
            "--nodes=1,2",
            "--rounds=1",
            "--seconds=0.5",
            "--warm-up=0",
            "--dir=" + directory,
            "--json=" + directory.resolve("r.json"));

    assertThat(exitCode).withFailMessage(() -> err.toString()).isZero();
    JsonNode rounds = json().path("rounds");
    assertThat(rounds.findValuesAsText("nodes")).containsExactly("1", "1", "2", "2");
    assertThat(rounds.findValuesAsText("target")).containsExactly("grpc", "synod", "grpc", "synod");
    assertThat(rounds.findValuesAsText("failed")).containsOnly("0.0");
    assertThat(out.toString())
        .contains("--nodes=1,2", "txn 4, 4 clients, 1 nodes", "txn 4, 4 clients, 2 nodes");
    assertThat(leftBehind()).isEmpty();
  }

  @Tag("nightly")
  @Test
  void etcdIsAlsoMeasuredIfItIsInstalled() throws Exception {
    assumeTrue(EtcdServers.installed().isPresent(), "etcd is not on the PATH");
    int exitCode =
        run(
            "--targets=etcd",
            "--operations=put,get,txn,delete",
            "--outstanding=4",
            "--clients=2",
            "--keys=50",
            "--rounds=1",
            "--seconds=0.5",
            "--warm-up=0",
            "--dir=" + directory,
            "--json=" + directory.resolve("r.json"));

    assertThat(exitCode).withFailMessage(() -> err.toString()).isZero();
    JsonNode rounds = json().path("rounds");
    assertThat(rounds).hasSize(4);
    assertThat(rounds.path(0).path("perSecond").asDouble()).isPositive();
    assertThat(rounds.path(0).path("flushesPerOperation").asDouble()).isBetween(2.0 / 4, 6.0);
    assertThat(rounds.findValuesAsText("failed")).containsOnly("0.0");
    assertThat(json().path("versions").path(0).asText()).matches("etcd 3\\..*");
    assertThat(leftBehind()).isEmpty();
  }

  @Test
  void aMissingEtcdIsReported() throws Exception {
    assertThat(run("--targets=etcd", "--etcd=/no/such/etcd", "--dir=" + directory)).isEqualTo(1);

    assertThat(err.toString()).contains("/no/such/etcd");
    assertThat(leftBehind()).isEmpty();
  }

  /** Lists what remains in the directory; the servers' files should be gone. */
  private List<Path> leftBehind() throws Exception {
    try (var files = Files.list(directory)) {
      return files.filter(Files::isDirectory).toList();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--targets=zookeeper | unknown target \"zookeeper\"",
        "--compare=/no/such/synod.jar | /no/such/synod.jar",
        "--compare=raft | unknown target \"raft\"",
        "--targets=grpc:/no/such/synod.jar | grpc:/no/such/synod.jar is not a readable file",
        "--targets=grpc --operations=txn --keys=1 | --keys: txn needs at least 2",
        "--operations=scan | --operations: one of put, get, delete, txn, mix, not \"scan\"",
        "--operations=mix --mix=get:x | --mix",
        "--outstanding=0 | --outstanding",
        "--outstanding=some | --outstanding",
        "--outstanding=4,4 | twice",
        "--clients=0 | --clients",
        "--clients=16 | --clients: 16 clients need --outstanding 16 or more, not 1",
        "--clients=9 --rate=100 --outstanding-max=8 | 9 clients need --outstanding-max 9 or more",
        "--rate=0 | --rate",
        "--keys=0 | --keys",
        "--keys=17 --key-bytes=1 | only 16 keys",
        "--key-bytes=5000 | --key-bytes",
        "--value-bytes=2000000 | --value-bytes",
        "--distribution=normal | --distribution",
        "--consistency=eventual | --consistency",
        "--node=all | --node",
        "--nodes=0 | --nodes",
        "--nodes=3,5 --keys=10,20 | only one of",
        "--value-bytes=10,10 | twice",
        "--nodes=1 --node=follower | no follower",
        "--rounds=0 | --rounds",
        "--seconds=0 | --seconds",
        "--warm-up=-1 | --warm-up",
        "--json=/no/such/place/r.json | /no/such/place"
      })
  void anInvalidOptionIsReportedAndNothingStarts(String options, String named) {
    int exitCode = run(options.strip().split(" "));

    assertThat(exitCode).isEqualTo(CommandLine.ExitCode.USAGE);
    assertThat(err.toString()).contains(named.strip());
  }
}
