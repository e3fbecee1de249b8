package synod.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.testsupport.Repository;

/** Tests how {@code scripts/bench report} writes saved results into documents. Needs Python 3. */
@Timeout(60)
class PerformancePageIT {
  /** The results of a run in which some parts finished, and others failed or were not run. */
  private static final String RESULTS =
      """
      {"small": {"build": "a", "date": "2026-01-01", "shortfalls": [], "versions": ["synod 1", "etcd 3.5"],
        "machine": {"cores": 2, "processor": "p", "memoryBytes": 1, "java": "j", "fileSystem": "ext4", "syncMicros": 1},
        "rounds": [
          {"target": "akka", "operation": "put", "outstanding": 64, "perSecond": 8000, "p99Micros": 30000, "compilerPercent": 5},
          {"target": "etcd", "operation": "put", "outstanding": 64, "perSecond": 4000, "p99Micros": 20000},
          {"target": "akka", "operation": "get", "outstanding": 64, "perSecond": 3000, "p99Micros": 1000, "failed": 7},
          {"target": "etcd", "operation": "get", "outstanding": 64, "perSecond": 6000, "p99Micros": 2000}]},
       "follower": {"build": "a", "shortfalls": [], "rounds": [
         {"target": "akka", "operation": "put", "outstanding": 64, "perSecond": 5000},
         {"target": "etcd", "operation": "put", "outstanding": 64, "perSecond": 4000},
         {"target": "akka", "operation": "get", "outstanding": 64, "perSecond": 2000},
         {"target": "etcd", "operation": "get", "outstanding": 64, "perSecond": 6000}]},
       "direct": {"build": "a", "shortfalls": [], "rounds": [
         {"target": "grpc", "operation": "put", "outstanding": 64, "perSecond": 7200, "p99Micros": 40000, "compilerPercent": 20},
         {"target": "etcd", "operation": "put", "outstanding": 64, "perSecond": 8000, "p99Micros": 30000}]},
       "tls": {"build": "a", "shortfalls": [], "versions": ["synod 0", "etcd 3.5"], "rounds": [
         {"target": "akka", "operation": "put", "outstanding": 64, "perSecond": 6000},
         {"target": "etcd", "operation": "put", "outstanding": 64, "perSecond": 2000}]},
       "fleet": {"build": "a", "shortfalls": [], "rounds": [
         {"target": "akka", "registeredAgents": 2900},
         {"target": "akka", "resumedWatches": 2800, "resumeSeconds": null, "lostLeases": 100, "restartCpuSeconds": 20, "peakResidentMiB": 400},
         {"target": "etcd", "registeredAgents": 3000},
         {"target": "etcd", "resumedWatches": 3000, "resumeSeconds": 6, "lostLeases": 0, "restartCpuSeconds": 4, "peakResidentMiB": 500}]},
       "network": {"build": "a", "shortfalls": [], "rounds": [
         {"target": "akka", "operation": "20ms put at follower", "p50Micros": 35000, "compilerPercent": 30},
         {"target": "etcd", "operation": "20ms put at follower", "p50Micros": 22000},
         {"target": "etcd", "operation": "20ms put at leader", "p50Micros": 43000}]},
       "features": {"build": "a", "shortfalls": [], "rounds": [
         {"target": "akka", "feature": "list", "interface": "json", "size": 1500, "unit": "keys", "millis": 2, "tenfoldMillis": 40},
         {"target": "etcd", "feature": "list", "interface": "json", "size": 1500, "unit": "keys", "millis": 3, "tenfoldMillis": 20},
         {"target": "akka", "feature": "put", "interface": "grpc", "size": 30, "unit": "calls", "millis": 2, "tenfoldMillis": 20},
         {"target": "akka", "feature": "put", "interface": "commands", "size": 1, "unit": "calls", "millis": 400},
         {"target": "etcd", "feature": "put", "interface": "commands", "size": 1, "unit": "calls", "millis": 20}]},
       "failover": {"build": "a", "shortfalls": ["etcd has no leader"], "rounds": [
         {"target": "akka", "scenario": "kill", "gapMillis": 50},
         {"target": "akka", "scenario": "pause", "gapMillis": 600},
         {"target": "akka", "scenario": "pause", "gapMillis": 800}]}}
      """;

  @TempDir private Path directory;

  private int report() throws Exception {
    String bench = Repository.path("scripts/bench").toString();
    int exitCode =
        new ProcessBuilder(bench, "report", "--output=" + directory, "--write-only")
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile())
            .start()
            .waitFor();
    assumeTrue(exitCode != 127, "there is no python3 here");
    return exitCode;
  }

  private String read(String file) throws IOException {
    return Files.readString(directory.resolve(file));
  }

  @Test
  void savedResultsAreWrittenWithLossesInBoldAndMissingPartsNamed() throws Exception {
    Files.writeString(directory.resolve("performance.json"), RESULTS);

    int exitCode = report();

    assertThat(exitCode).isEqualTo(1);
    assertThat(read("log"))
        .contains("the arguments: start failover fleet-large 100kb kubernetes optimizing");
    assertThat(read("performance.md").replaceAll("\n *", " "))
        .contains(
            "| PUT 100 B ×64 | 8,000 (4,000) | 2.00 (2.00–2.00) | **30.0** (20.0) |",
            "| GET 100 B ×64 | 3,000 (6,000) | **0.50** (0.50–0.50) | 1.00 (2.00) |",
            "| PUT 100 KB ×4 | - (-) | - (-) | - (-) |",
            "Measured with Synod 0 and etcd 3.5: `tls`.",
            "Failed operations of Synod in the part `small`: **7**.",
            "**The part `failover` is incomplete:** etcd has no leader",
            "| Frozen | 700 (-) | 800 (-) |",
            "| PUT 100 B ×64, `direct` | 7,200† (8,000) | **0.90** (0.90–0.90) | **40.0** (30.0) |",
            "| PUT 100 B ×64, TLS | 6,000 (2,000) | 3.00 (",
            "| 3,000 | **2,900** (3,000) | **100** (0) | - (6.00) | **20.0** (4.00) | 400 (500) |",
            "**The part `fleet-large` is incomplete:** it was not run",
            "The results are of Synod 1 and etcd 3.5, with one build",
            "| PUT ×1 at a follower | - (-) | **35.0**† (22.0) |",
            "| PUT ×1 | - (-) | - (43.0) |",
            "| PUT 100 B ×64, follower | 5,000 (4,000) | 1.25 (",
            "Of these 2 ratios, **2** are losses, and the median is 0.28.",
            "## Tuning");
    assertThat(read("README.md"))
        .contains(
            "| PUTs per second, 64 at a time | 5,000 | 4,000 |",
            "| GETs per second, 64 at a time | **2,000** | 6,000 |",
            "| Pause when the leader freezes, ms | 700 | - |",
            "slower in 2 of 2 combinations");
    assertThat(read("features.svg"))
        .contains(">list<", ">0.50<", ">0.05<")
        .doesNotContain(">1.50<");
    assertThat(read("performance.svg")).contains(">0.50<", ">not measured<");
  }

  @Test
  void theRecordedResultsFillEveryCellOfThePublishedPage() throws Exception {
    Files.copy(
        Repository.path("docs/reference/performance.json"), directory.resolve("performance.json"));

    int exitCode = report();

    assertThat(exitCode).as(read("log")).isZero();
    for (String document :
        List.of(
            "README.md",
            "docs/reference/performance.md",
            "docs/reference/performance.svg",
            "docs/reference/features.svg")) {
      Path published = Repository.path(document);
      assertThat(read(published.getFileName().toString()))
          .as(document)
          .isEqualToNormalizingWhitespace(Files.readString(published))
          .doesNotContain("incomplete:", " nan ", "| - ", "(-)", ">not measured<");
    }
  }
}
