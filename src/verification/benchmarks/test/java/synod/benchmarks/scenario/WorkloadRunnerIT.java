package synod.benchmarks.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.benchmarks.cluster.NoServers;
import synod.benchmarks.cluster.Target;
import synod.benchmarks.load.HeldDriver;
import synod.benchmarks.load.Workload;

@Timeout(60)
class WorkloadRunnerIT {
  private static final int KEYS = 200;

  /** The data in flight must be limited to what a slow disk can write within the write timeout. */
  @ParameterizedTest
  @CsvSource({"100, 128", "65536, 64", "1048576, 4"})
  void fillingKeepsAtMostFourMebibytesInFlight(int valueBytes, int inFlight) throws Exception {
    HeldDriver driver = new HeldDriver();

    Workload workload = Workload.uniform(KEYS, 16, valueBytes);
    try (Target target = new Target("held", NoServers.of("a"), () -> driver)) {
      FutureTask<Void> filling =
          new FutureTask<>(
              () -> {
                WorkloadRunner.fill(target, workload);
                return null;
              });
      Thread filler = new Thread(filling);
      filler.start();
      while (driver.inFlight() == 0 || filler.getState() != Thread.State.TIMED_WAITING) {
        Thread.onSpinWait();
      }
      assertThat(driver.inFlight()).isEqualTo(inFlight);
      while (driver.inFlight() > 0) {
        driver.succeedOne();
      }
      filling.get();
    }
    assertThat(driver.sent()).hasSize(KEYS);
  }
}
