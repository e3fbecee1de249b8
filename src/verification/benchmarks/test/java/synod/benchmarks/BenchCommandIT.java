package synod.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import synod.benchmarks.cluster.EtcdServers;
import synod.cli.io.Failures;
import synod.testsupport.PackagedNodes;
import synod.testsupport.Repository;

/**
 * Runs short benchmarks on real processes. Checks that all metrics are measured and reported, but
 * does not check performance.
 */
@Timeout(300)
class BenchCommandIT {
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
            "--outstanding=4",
            "--keys=50",
            "--rounds=2",
            "--seconds=1",
            "--warm-up=0.5",
            "--warm-up-passes=2",
            "--dir=" + directory,
            "--json=" + directory.resolve("r.json"));

    assertThat(exitCode).withFailMessage(() -> err.toString()).isZero();
    JsonNode json = json();
    assertThat(json.path("partial").asBoolean()).isFalse();
    assertThat(json.path("rounds")).hasSize(8);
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
    assertThat(out.toString()).contains("put 4", "get 4", "synod ");
    assertThat(leftBehind()).isEmpty();
  }

  @Tag("nightly")
  @Test
  void featuresAreMeasuredAtAFollowerThroughEveryInterface() throws Exception {
    PackagedNodes.use();
    int exitCode =
        run(
            "features",
            "--targets=akka",
            "--nodes=3",
            "--features=^count$",
            "--short",
            "--dir=" + directory,
            "--json=" + directory.resolve("r.json"));

    assertThat(exitCode).withFailMessage(() -> out + "\n" + err).isZero();
    assertThat(json().findValuesAsText("interface"))
        .containsOnly("grpc", "json", "v1", "java", "commands", "embedded");
    assertThat(json().findValues("millis")).hasSize(6);
    assertThat(json().findValues("tenfoldMillis")).hasSize(6);
    assertThat(out.toString()).contains("1500 keys", "GROWTH");
    assertThat(leftBehind()).isEmpty();
  }

  @Tag("nightly")
  @Test
  void etcdIsAlsoMeasuredIfItIsInstalled() throws Exception {
    assumeTrue(EtcdServers.installed().isPresent(), "etcd is not on the PATH");
    int exitCode =
        run(
            "--targets=etcd",
            "--outstanding=4",
            "--keys=50",
            "--rounds=1",
            "--seconds=0.5",
            "--warm-up=0",
            "--dir=" + directory,
            "--json=" + directory.resolve("r.json"));

    assertThat(exitCode).withFailMessage(() -> err.toString()).isZero();
    JsonNode rounds = json().path("rounds");
    assertThat(rounds).hasSize(2);
    assertThat(rounds.path(0).path("perSecond").asDouble()).isPositive();
    assertThat(rounds.path(0).path("flushesPerOperation").asDouble()).isBetween(2.0 / 4, 6.0);
    assertThat(rounds.findValuesAsText("failed")).containsOnly("0.0");
    assertThat(json().path("versions").path(0).asText()).matches("etcd 3\\..*");
    assertThat(leftBehind()).isEmpty();
  }

  @Tag("nightly")
  @Test
  void aFleetWithTlsSurvivesTheRestartInBothStores() throws Exception {
    assumeTrue(EtcdServers.installed().isPresent(), "etcd is not on the PATH");
    PackagedNodes.use();
    int exitCode =
        run(
            "fleet",
            "--rolling",
            "--graceful",
            "--tls",
            "--heap=256MiB",
            "--agents=50",
            "--dir=" + directory,
            "--json=" + directory.resolve("r.json"));

    assertThat(exitCode).withFailMessage(() -> out + "\n" + err).isZero();
    assertThat(json().at("/options/--tls").asBoolean()).isTrue();
    assertThat(json().findValuesAsText("resumedWatches")).containsExactly("50.0", "50.0");
    for (String cost : List.of("peakResidentMiB", "restartCpuSeconds")) {
      assertThat(json().findValues(cost)).hasSize(2).allMatch(value -> value.asDouble() > 0);
    }
    assertThat(leftBehind()).isEmpty();
  }

  @Test
  @Tag("nightly")
  void noRequestIsFasterThanTheRoundTripWithAkka() throws Exception {
    assertDelayed("akka");
  }

  @Tag("nightly")
  @Test
  void noRequestIsFasterThanTheRoundTripWithTheOtherTargets() throws Exception {
    assumeTrue(EtcdServers.installed().isPresent(), "etcd is not on the PATH");
    assertDelayed("grpc");
    assertDelayed("etcd");
  }

  private void assertDelayed(String target) throws Exception {
    PackagedNodes.use();
    int exitCode =
        run(
            "network",
            "--targets=" + target,
            "--round-trip=50ms",
            "--rounds=1",
            "--seconds=0.3",
            "--warm-up=0",
            "--dir=" + directory,
            "--json=" + directory.resolve("r.json"));

    assertThat(exitCode).withFailMessage(() -> out + "\n" + err).isZero();
    assertThat(json().at("/options/--round-trip").asText()).isEqualTo("50ms");
    // The latencies of the steady loads include unfinished requests, which may be younger.
    assertThat(json().path("rounds"))
        .hasSize(9)
        .filteredOn(round -> !round.path("operation").asText().contains("steady"))
        .allMatch(round -> round.path("p50Micros").asDouble() >= 50_000);
    assertThat(leftBehind()).isEmpty();
  }

  /** The script is needed because the delay must be set up before the JVM starts. */
  @Test
  @Tag("nightly")
  @EnabledOnOs(OS.LINUX)
  void slowSyncsDelayThePutsButNotTheGets() throws Exception {
    String arguments =
        "network --targets=grpc --round-trip=1ms --sync=200ms --rounds=1 --seconds=0.3 --warm-up=0 --json=r.json --dir=.";
    ProcessBuilder script = new ProcessBuilder(Repository.path("scripts/bench").toString());
    script.command().addAll(List.of(arguments.split(" ")));
    script.environment().put("SYNOD_BUILD", "never");
    File log = directory.resolve("log").toFile();
    script.directory(directory.toFile()).redirectErrorStream(true).redirectOutput(log);

    assertThat(script.start().waitFor()).as(() -> contentOf(log)).isZero();

    assertThat(medianMicros("1ms, sync 200ms put at follower")).isGreaterThanOrEqualTo(200_000);
    assertThat(medianMicros("1ms, sync 200ms get at leader")).isLessThan(200_000);
  }

  private double medianMicros(String operation) throws Exception {
    return json()
        .path("rounds")
        .valueStream()
        .filter(round -> round.path("operation").asText().equals(operation))
        .findFirst()
        .orElseThrow()
        .path("p50Micros")
        .asDouble();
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
        "--outstanding=0 | --outstanding",
        "--outstanding=some | --outstanding",
        "--outstanding=4,4 | twice",
        "--keys=0 | --keys",
        "--value-bytes=2000000 | --value-bytes",
        "--heap=512 | --heap: at least",
        "features --features=nothing | matches none of put, ",
        "features --features=( | --features",
        "features --interfaces=soap | --interfaces",
        "features --targets=etcd | --targets",
        "features --nodes=1 | --nodes",
        "features --tls | --tls",
        "fleet --agents=0 | --agents",
        "fleet --rate=0 | --rate",
        "fleet --nodes=1 | --nodes",
        "fleet --targets=synod | --targets",
        "network --round-trip=20 | with a unit",
        "network --round-trip=1s | at most 200ms",
        "network --round-trip=2ms,2ms | twice",
        "network --sync=1s | at most 200ms",
        "network --sync=5ms | only scripts/bench",
        "network --nodes=1 | --nodes",
        "--nodes=0 | --nodes",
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
