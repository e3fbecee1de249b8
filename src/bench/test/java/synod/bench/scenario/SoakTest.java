package synod.bench.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import synod.bench.load.Driver;
import synod.bench.load.KeyAccess;
import synod.bench.load.Load;
import synod.bench.load.LostException;
import synod.bench.load.Workload;
import synod.bench.report.Figure;
import synod.bench.report.SoakReport;
import synod.bench.report.SoakSample;
import synod.bench.target.NoServers;
import synod.bench.target.Target;

/** A shortened soak test against a fake store. */
@Timeout(60)
class SoakTest {
  private static final int DIES_AT = 3;

  private final ExecutorService network = Executors.newSingleThreadExecutor();
  private final SoakReport report = new SoakReport();
  private final AtomicInteger asked = new AtomicInteger();

  /** A fake store that reports an exited process once the gauges have been read three times. */
  private final class Store implements NoServers, Driver {
    private final boolean dies;

    private Store(boolean dies) {
      this.dies = dies;
    }

    @Override
    public void send(KeyAccess operation, Reply reply) {
      network.execute(reply::succeeded);
    }

    @Override
    public String version() {
      return "none";
    }

    @Override
    public Optional<String> problem() {
      return dies && asked.get() >= DIES_AT
          ? Optional.of("the process of n2 has ended")
          : Optional.empty();
    }

    @Override
    public void close() {}
  }

  @AfterEach
  void end() {
    network.shutdownNow();
  }

  private void run(boolean dies) throws Exception {
    Store store = new Store(dies);
    new Soak(
            new Target("synod", store, number -> store),
            () -> Map.of("n1", Map.of(Figure.DISK, (double) asked.incrementAndGet())),
            report,
            line -> {})
        .run(
            Load.puts(2, 0),
            Workload.uniform(10, 16, 10),
            dies ? Duration.ofHours(1) : Duration.ofMillis(500),
            Duration.ofMillis(100));
  }

  @Test
  void allFiguresAreSampledRepeatedly() throws Exception {
    run(false);

    List<SoakSample> samples = report.samples();
    assertThat(samples).hasSizeBetween(1, 5);
    for (int i = 0; i < samples.size(); i++) {
      assertThat(samples.get(i).nodes().get("n1")).containsEntry(Figure.DISK, i + 1.0);
    }
    assertThat(samples).anyMatch(sample -> sample.store().get(Figure.RATE) > 0);
    assertThat(samples.get(samples.size() - 1).seconds()).isGreaterThan(0.45);
    assertThat(report.shortfalls()).isEmpty();
  }

  @Test
  void anExitedProcessEndsTheRunAndEarlierSamplesAreKept() {
    assertThatThrownBy(() -> run(true))
        .isInstanceOf(LostException.class)
        .hasMessageContaining("the process of n2 has ended");

    assertThat(report.samples()).hasSize(DIES_AT);
  }
}
