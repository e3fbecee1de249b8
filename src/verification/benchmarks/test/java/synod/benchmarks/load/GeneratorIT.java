package synod.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class GeneratorIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Workload workload = Workload.uniform(100, 16, 10);
  private final HeldDriver driver = new HeldDriver();
  private final OutcomeCounts outcomes = new OutcomeCounts();

  private ClosedLoop closed(Workload.Source... sources) {
    return new ClosedLoop(List.of(driver), List.of(sources), outcomes);
  }

  private Workload.Source puts() {
    return workload.draw(OperationKind.PUT);
  }

  @Test
  void aClosedLoopKeepsAFixedNumberInFlightUntilItIsStopped() throws Exception {
    ClosedLoop loop = closed(puts(), puts(), puts());
    loop.start();
    assertThat(driver.inFlight()).isEqualTo(3);
    for (int i = 0; i < 10; i++) {
      driver.succeedOne();
      assertThat(driver.inFlight()).isEqualTo(3);
    }

    loop.stop();
    assertThat(loop.awaitIdle(Duration.ZERO)).isFalse();
    driver.succeedOne();
    driver.failOne("too late");
    driver.succeedOne();

    assertThat(loop.awaitIdle(TIMEOUT)).isTrue();
    assertThat(driver.inFlight()).isZero();
    assertThat(outcomes.successes()).isEqualTo(12);
    assertThat(outcomes.take().getTotalCount()).isEqualTo(12);
  }

  @Test
  void failuresAreCountedAndRetried() throws Exception {
    ClosedLoop loop = closed(workload.fill());
    loop.start();
    driver.failOne("no leader");
    await(() -> driver.inFlight() == 1);

    assertThat(driver.sent().get(1)).isEqualTo(driver.sent().get(0));
    assertThat(outcomes.failures()).isEqualTo(1);
    assertThat(outcomes.lastFailure()).hasValue("no leader");
  }

  @Test
  void fillingPutsEveryKeyOnceAndEndsByItself() throws Exception {
    Workload.Source fill = workload.fill();
    ClosedLoop loop = closed(fill, fill);
    loop.start();
    while (driver.inFlight() > 0) {
      driver.succeedOne();
    }

    assertThat(loop.awaitIdle(TIMEOUT)).isTrue();
    assertThat(driver.sent().stream().map(put -> new String(put.key())).distinct()).hasSize(100);
    assertThat(driver.sent()).hasSize(100).allMatch(put -> put.value().length == 10);
  }

  @Test
  void anOpenLoopCountsTheTimeThatAnOperationHadToWaitForItsTurn() throws Exception {
    // Only one operation may be in flight and the first one is delayed. The following operations
    // therefore have a high latency, although they complete instantly.
    OpenLoop loop = new OpenLoop(driver, puts(), outcomes, 1, 1_000);
    loop.start();
    await(() -> overdue(loop).getTotalCount() >= 100);
    for (int i = 0; i < 50; i++) {
      driver.succeedOne();
      await(() -> driver.inFlight() == 1);
    }

    Histogram times = outcomes.take();
    assertThat(times.getTotalCount()).isEqualTo(50);
    assertThat(times.getMinValue()).isGreaterThan(40_000_000);
    loop.stop();
    driver.succeedOne();
    assertThat(loop.awaitIdle(TIMEOUT)).isTrue();
  }

  @Test
  void overdueOperationsOfAnOpenLoopAreCountedWithTheirDelay() throws Exception {
    OpenLoop loop = new OpenLoop(driver, puts(), outcomes, 2, 1_000);
    loop.start();
    await(() -> driver.inFlight() == 2);
    await(() -> overdue(loop).getTotalCount() >= 100);

    Histogram overdue = overdue(loop);
    assertThat(driver.inFlight()).isEqualTo(2);
    assertThat(overdue.getMaxValue()).isGreaterThanOrEqualTo(98_000_000);
    assertThat(overdue.getValueAtPercentile(50))
        .isBetween(overdue.getMaxValue() / 3, 2 * overdue.getMaxValue() / 3);
    loop.stop();
    driver.succeedOne();
    driver.succeedOne();
    assertThat(loop.awaitIdle(TIMEOUT)).isTrue();
  }

  private static Histogram overdue(OpenLoop loop) {
    Histogram overdue = new Histogram(3);
    loop.addOverdue(overdue, System.nanoTime());
    return overdue;
  }

  private static void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      Thread.onSpinWait();
    }
  }
}
