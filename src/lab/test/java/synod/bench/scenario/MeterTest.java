package synod.bench.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.bench.cluster.NoServers;
import synod.bench.cluster.Target;
import synod.bench.load.HeldDriver;
import synod.bench.load.Load;
import synod.bench.load.OutcomeCounts;
import synod.bench.load.Workload;

@Timeout(60)
class MeterTest {
  private static final int KEYS = 200;

  /** The data in flight must be limited to what a slow disk can write within the write timeout. */
  @ParameterizedTest
  @CsvSource({"100, 128", "65536, 64", "1048576, 4"})
  void fillingKeepsAtMostFourMebibytesInFlight(int valueBytes, int inFlight) throws Exception {
    HeldDriver driver = new HeldDriver();

    Workload workload = Workload.uniform(KEYS, 16, valueBytes);
    try (Target target = new Target("held", NoServers.of("a"), number -> driver)) {
      FutureTask<Void> filling =
          new FutureTask<>(
              () -> {
                Meter.fill(target, workload);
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

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void clientsShareTheOperationsInFlightEvenly(boolean open) throws Exception {
    Load load = Load.puts(7, open ? 1_000 : 0).by(3);
    Workload workload = Workload.uniform(KEYS, 16, 10);
    List<HeldDriver> clients = List.of(new HeldDriver(), new HeldDriver(), new HeldDriver());
    try (Target target = new Target("held", NoServers.of("a"), clients::get)) {
      Meter meter = Meter.start(target, load, workload, new OutcomeCounts());
      awaitInFlight(clients, 3, 2, 2);

      // Each client starts a new operation as soon as one of its operations completes.
      clients.get(1).succeedOne();
      clients.get(1).succeedOne();
      awaitInFlight(clients, 3, 2, 2);

      meter.close();
      for (HeldDriver client : clients) {
        while (client.inFlight() > 0) {
          client.succeedOne();
        }
      }
      assertThat(meter.drain()).isTrue();
    }
  }

  private static void awaitInFlight(List<HeldDriver> clients, Integer... counts) {
    while (!clients.stream().map(HeldDriver::inFlight).toList().equals(List.of(counts))) {
      Thread.onSpinWait();
    }
  }
}
