package synod.benchmarks.load;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A closed-loop load generator, which keeps a fixed number of operations in flight. It stops when
 * it runs out of operations.
 */
public final class ClosedLoop implements Generator {
  private final List<Driver> clients;
  private final List<Workload.Source> sources;
  private final OutcomeCounts outcomes;
  private final CountDownLatch running;
  private volatile boolean stopped;

  /**
   * @param clients the clients, among which the in-flight operations are divided evenly
   * @param sources one sequence of operations for each concurrent worker
   */
  public ClosedLoop(List<Driver> clients, List<Workload.Source> sources, OutcomeCounts outcomes) {
    this.clients = clients;
    this.sources = sources;
    this.outcomes = outcomes;
    this.running = new CountDownLatch(sources.size());
  }

  @Override
  public void start() {
    for (int i = 0; i < sources.size(); i++) {
      new Worker(clients.get(i % clients.size()), sources.get(i)).next();
    }
  }

  @Override
  public void stop() {
    stopped = true;
  }

  @Override
  public boolean awaitIdle(Duration timeout) throws InterruptedException {
    return running.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** A worker that sends operations sequentially. */
  private final class Worker implements Driver.Reply {
    private final Driver client;
    private final Workload.Source source;
    private KeyAccess operation;
    private long startNanos;

    private Worker(Driver client, Workload.Source source) {
      this.client = client;
      this.source = source;
    }

    private void next() {
      operation = stopped ? null : source.next();
      if (operation == null) {
        running.countDown();
      } else {
        send();
      }
    }

    private void send() {
      startNanos = System.nanoTime();
      client.send(operation, this);
    }

    @Override
    public void succeeded() {
      outcomes.succeeded(System.nanoTime() - startNanos);
      next();
    }

    @Override
    public void failed(String why) {
      outcomes.failed(why);
      AFTER_RETRY_DELAY.execute(this::again);
    }

    private void again() {
      if (stopped) {
        running.countDown();
      } else {
        send();
      }
    }
  }
}
