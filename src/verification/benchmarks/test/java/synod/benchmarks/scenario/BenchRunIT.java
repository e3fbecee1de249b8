package synod.benchmarks.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.benchmarks.cluster.NoServers;
import synod.benchmarks.cluster.Servers;
import synod.benchmarks.cluster.Target;
import synod.benchmarks.load.Driver;
import synod.benchmarks.load.KeyAccess;
import synod.benchmarks.load.Load;
import synod.benchmarks.load.OperationKind;
import synod.benchmarks.load.Workload;
import synod.benchmarks.report.BenchReport;
import synod.benchmarks.report.Reports;

@Timeout(120)
class BenchRunIT {
  private static final Load PUT = Load.puts(2, 0);
  private static final Load GET = new Load("get", OperationKind.GET, 3, 0);

  private final ExecutorService network = Executors.newSingleThreadExecutor();
  private final BenchReport results = new BenchReport();

  private final AtomicInteger gets = new AtomicInteger();
  private volatile boolean lost;

  @AfterEach
  void end() {
    network.shutdownNow();
  }

  /**
   * A driver that responds immediately. If {@code dies} is set, it fails every request once the
   * third measurement window of gets has started.
   */
  private final class Dying implements Driver {
    private final boolean dies;

    private Dying(boolean dies) {
      this.dies = dies;
    }

    @Override
    public void begin(Load load) {
      lost |= dies && load.equals(GET) && gets.incrementAndGet() == 3;
    }

    @Override
    public void send(KeyAccess operation, Reply reply) {
      network.execute(dies && lost ? () -> reply.failed("no quorum") : reply::succeeded);
    }

    @Override
    public void close() {}
  }

  /**
   * A meter asks for the process ids at each end of a window. Waiting there for the operations in
   * flight gives every window a response, however late the network's thread runs.
   */
  private Servers answering(String version) {
    return new NoServers() {
      @Override
      public String version() {
        return version;
      }

      @Override
      public List<Long> pids() {
        CompletableFuture.runAsync(() -> {}, network).join();
        return List.of();
      }
    };
  }

  @Test
  void anUnavailableTargetIsSkippedAndItsEarlierResultsAreKept(@TempDir Path directory)
      throws Exception {
    Target steady = new Target("steady", answering("a"), () -> new Dying(false));
    Target dying = new Target("dying", answering("b"), () -> new Dying(true));
    new BenchRun(
            List.of(dying, steady),
            List.of(PUT, GET),
            Workload.uniform(10, 16, 10),
            results,
            line -> {})
        .play(new Rounds(3, Duration.ofMillis(100), Duration.ofMillis(200)), 8);

    // The first window of gets belongs to the warm-up, so the third belongs to round 2.
    JsonNode rounds = Reports.json(results, directory).path("rounds");
    assertThat(rounds)
        .map(round -> round.path("target").asText() + " " + round.path("operation").asText())
        .containsExactly(
            "dying put",
            "steady put",
            "dying get",
            "steady get",
            "dying put",
            "steady put",
            "steady get",
            "steady put",
            "steady get");
    assertThat(results.shortfalls())
        .singleElement()
        .asString()
        .contains("round 2 of 3 at get 3", "dying did nothing", "no quorum", "skipped");
    assertThat(rounds).allMatch(round -> round.path("perSecond").asDouble() > 0);
    assertThat(rounds).allMatch(round -> round.path("serverCpuMillisPer1000").isNull());
  }

  @ParameterizedTest
  @CsvSource({"0, 8, 1", "3, 8, 3", "100, 4, 4"})
  void theWarmUpEndsWhenTheCompilersAreQuietOrAtItsLimit(int busyWindows, int limit, int passes)
      throws Exception {
    AtomicInteger readings = new AtomicInteger();
    // Each window reads the CPU time twice.
    Servers servers =
        new NoServers() {
          @Override
          public String version() {
            return "a";
          }

          @Override
          public CpuTime cpuTime() {
            int reading = readings.incrementAndGet();
            return new CpuTime(reading, Math.min(reading, 2 * busyWindows) * 0.5);
          }
        };
    Target target = new Target("jvm", servers, () -> new Dying(false));
    List<String> progress = new ArrayList<>();

    new BenchRun(
            List.of(target),
            List.of(PUT, GET),
            Workload.uniform(10, 16, 10),
            results,
            progress::add)
        .play(new Rounds(1, Duration.ofMillis(100), Duration.ofMillis(200)), limit);

    assertThat(progress).filteredOn(line -> line.startsWith("warm-up")).hasSize(passes);
  }
}
