package synod.benchmarks.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import synod.benchmarks.load.HeldDriver;
import synod.benchmarks.load.Workload;

@Timeout(60)
class WritersIT {
  private final Workload workload = Workload.uniform(100, 16, 10);
  private final HeldDriver driver = new HeldDriver();
  private final Gaps gaps = new Gaps(1, System.nanoTime());

  private Writers start(Duration timeout) {
    return new Writers(List.of(driver), workload, gaps, timeout);
  }

  @Test
  void aClientHasOneWriteInFlightAndStartsTheNextOnSuccess() {
    Writers writers = start(Duration.ofHours(1));
    for (int i = 0; i < 5; i++) {
      assertThat(driver.inFlight()).isEqualTo(1);
      driver.succeedOne();
    }
    assertThat(gaps.fewest()).isEqualTo(5);
    assertThat(driver.sent()).hasSize(6);
    writers.stop();
    driver.succeedOne();
    assertThat(driver.sent()).hasSize(6);
  }

  @Test
  void aClientThatGetsNoAnswerTriesAnotherWriteAndALateAnswerCounts() {
    Writers writers = start(Duration.ofMillis(1));
    awaitSent(2);
    writers.stop();
    driver.succeedOne();

    assertThat(gaps.fewest()).isEqualTo(1);
  }

  @Test
  void aClientWhoseWriteFailsTriesAnother() {
    Writers writers = start(Duration.ofHours(1));
    driver.failOne("no leader");
    awaitSent(2);

    assertThat(gaps.fewest()).isZero();
    assertThat(driver.inFlight()).isEqualTo(1);
    writers.stop();
  }

  private void awaitSent(int writes) {
    while (driver.sent().size() < writes) {
      Thread.onSpinWait();
    }
  }
}
