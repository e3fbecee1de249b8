package synod.benchmarks.scenario;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import synod.benchmarks.load.ClosedLoop;
import synod.benchmarks.load.Completion;
import synod.benchmarks.load.Driver;
import synod.benchmarks.load.KeyAccess;
import synod.benchmarks.load.OperationKind;
import synod.benchmarks.load.OutcomeCounts;
import synod.benchmarks.load.Workload;

/**
 * Clients that write continuously, each with one write in flight. After a timeout a client sends
 * another write; a late response still counts as a success.
 */
final class Writers {
  private final ClosedLoop loop;

  /** Starts one writer for each list element; drivers may occur several times. */
  Writers(List<Driver> drivers, Workload workload, Gaps gaps, Duration timeout) {
    List<Driver> writers = new ArrayList<>();
    drivers.forEach(driver -> writers.add(new Writer(writers.size(), driver, gaps, timeout)));
    loop =
        new ClosedLoop(
            writers, workload.draw(OperationKind.PUT, writers.size()), new OutcomeCounts());
    loop.start();
  }

  /** Stops sending new writes. */
  void stop() {
    loop.stop();
  }

  private record Writer(int number, Driver driver, Gaps gaps, Duration timeout) implements Driver {
    @Override
    public void send(KeyAccess operation, Reply reply) {
      Completion write = new Completion();
      write
          .thenRun(() -> gaps.succeeded(number, System.nanoTime()))
          .copy() // The timeout must not cancel the counting of a late success.
          .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
          .whenComplete(reply::ended);
      driver.send(operation, write);
    }

    @Override
    public void close() {}
  }
}
