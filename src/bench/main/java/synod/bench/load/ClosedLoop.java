package synod.bench.load;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A closed loop: keeps a fixed number of operations in flight. Ends by itself when it has no more
 * operations.
 */
public final class ClosedLoop implements Generator {
  private final List<Driver> clients;
  private final Workload.Source[] sources;
  private final OutcomeCounts outcomes;
  private final ScheduledExecutorService timer;
  private final CountDownLatch running;
  private volatile boolean stopped;

  /**
   * @param clients the clients, which share the operations in flight evenly
   * @param sources one for each operation in flight
   * @param timer schedules retries
   */
  public ClosedLoop(
      List<Driver> clients,
      Workload.Source[] sources,
      OutcomeCounts outcomes,
      ScheduledExecutorService timer) {
    this.clients = clients;
    this.sources = sources;
    this.outcomes = outcomes;
    this.timer = timer;
    this.running = new CountDownLatch(sources.length);
  }

  @Override
  public void start() {
    for (int i = 0; i < sources.length; i++) {
      new Worker(clients.get(i % clients.size()), sources[i]).next();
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

  /** Sends one operation after the other. */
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
      if (stopped) {
        running.countDown();
      } else {
        timer.schedule(this::again, RETRY_NANOS, TimeUnit.NANOSECONDS);
      }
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
