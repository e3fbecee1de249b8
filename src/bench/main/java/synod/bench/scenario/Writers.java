package synod.bench.scenario;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import synod.bench.load.Driver;
import synod.bench.load.Generator;
import synod.bench.load.KeyAccess;
import synod.bench.load.Mix;
import synod.bench.load.OperationKind;
import synod.bench.load.Workload;

/**
 * Clients that write continuously, each with one write in flight. After a timeout a client sends
 * the next write; a late response still counts as a success.
 */
final class Writers {
  /** An executor that runs the next timeout check after 20 ms, on the JDK's timer thread. */
  private static final Executor AFTER_POLL_DELAY =
      CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS, Runnable::run);

  private final List<Writer> writers = new ArrayList<>();
  private final Gaps gaps;
  private final long timeoutNanos;
  private volatile boolean stopped;

  /** Starts one writer for each list element; drivers may occur several times. */
  Writers(List<Driver> drivers, Workload workload, Gaps gaps, Duration timeout) {
    this.gaps = gaps;
    this.timeoutNanos = timeout.toNanos();
    for (int i = 0; i < drivers.size(); i++) {
      writers.add(new Writer(i, drivers.get(i), workload.draw(Mix.of(OperationKind.PUT))));
    }
    writers.forEach(Writer::next);
    checkTimeouts();
  }

  private void checkTimeouts() {
    if (!stopped) {
      writers.forEach(Writer::checkTimeout);
      AFTER_POLL_DELAY.execute(this::checkTimeouts);
    }
  }

  /** Stops sending new writes. */
  void stop() {
    stopped = true;
  }

  private final class Writer {
    private final int number;
    private final Driver driver;
    private final Workload.Source source;
    private volatile Write current;

    private Writer(int number, Driver driver, Workload.Source source) {
      this.number = number;
      this.driver = driver;
      this.source = source;
    }

    private void next() {
      if (stopped) {
        return;
      }
      Write write = new Write();
      KeyAccess operation;
      synchronized (this) {
        current = write;
        operation = source.next();
      }
      driver.send(operation, write);
    }

    private void checkTimeout() {
      if (System.nanoTime() - current.startNanos > timeoutNanos) {
        next();
      }
    }

    private final class Write implements Driver.Reply {
      private final long startNanos = System.nanoTime();

      @Override
      public void succeeded() {
        gaps.succeeded(number, System.nanoTime());
        if (current == this) {
          next();
        }
      }

      @Override
      public void failed(String why) {
        if (current == this) {
          Generator.AFTER_RETRY_DELAY.execute(Writer.this::next);
        }
      }
    }
  }
}
