package synod.benchmarks.load;

import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import synod.platform.concurrent.Poll;

/**
 * An open-loop load generator, which starts operations at a fixed rate whether or not earlier
 * operations have finished. When the limit on in-flight operations is reached, further operations
 * wait. Latency is measured from an operation's scheduled start time.
 */
public final class OpenLoop implements Generator {
  private static final long POLL_MILLIS = 50;

  private final Driver client;
  private final Workload.Source source;
  private final OutcomeCounts outcomes;
  private final int rate;
  private final Worker[] workers;
  private final ArrayBlockingQueue<Worker> idle;
  private final Thread pacer = new Thread(this::pace, "bench-pacer");
  private Schedule schedule;
  private volatile long begun;
  private volatile boolean stopped;

  public OpenLoop(
      Driver client, Workload.Source source, OutcomeCounts outcomes, int outstandingMax, int rate) {
    this.client = client;
    this.source = source;
    this.outcomes = outcomes;
    this.rate = rate;
    this.workers = new Worker[outstandingMax];
    this.idle = new ArrayBlockingQueue<>(outstandingMax);
    for (int i = 0; i < outstandingMax; i++) {
      workers[i] = new Worker();
      idle.add(workers[i]);
    }
    pacer.setDaemon(true);
  }

  @Override
  public void start() {
    schedule = new Schedule(System.nanoTime(), rate);
    pacer.start();
  }

  private void pace() {
    try {
      for (long number = 0; !stopped; number++) {
        long due = schedule.await(number, () -> stopped);
        Worker worker = null;
        while (worker == null && !stopped) {
          worker = idle.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
        if (worker != null && stopped) {
          idle.add(worker);
        } else if (worker != null) {
          worker.begin(due);
          begun = number + 1;
        }
      }
    } catch (InterruptedException e) {
      // This thread is not expected to be interrupted. Treat an interrupt as a request to stop.
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void stop() {
    stopped = true;
  }

  @Override
  public boolean awaitIdle(Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    pacer.join(Math.max(1, timeout.toMillis()));
    return Poll.until(
        Duration.ofNanos(deadline - System.nanoTime()),
        Duration.ofMillis(1),
        () -> {
          if (Thread.interrupted()) {
            throw new InterruptedException();
          }
          return idle.remainingCapacity() == 0;
        });
  }

  @Override
  public void addOverdue(Histogram times, long now) {
    for (Worker worker : workers) {
      long due = worker.dueNanos;
      if (due != Worker.IDLE && now - due > 0) {
        times.recordValue(now - due);
      }
    }
    long due = schedule.dueBy(now);
    for (long number = begun; number < due; number++) {
      times.recordValue(Math.max(1, now - schedule.at(number)));
    }
  }

  /** Runs one operation at a time. */
  private final class Worker implements Driver.Reply {
    private static final long IDLE = Long.MIN_VALUE;

    private volatile long dueNanos = IDLE;

    private void begin(long due) {
      dueNanos = due;
      client.send(source.next(), this);
    }

    @Override
    public void succeeded() {
      long due = dueNanos;
      dueNanos = IDLE;
      outcomes.succeeded(System.nanoTime() - due);
      idle.add(this);
    }

    @Override
    public void failed(String why) {
      dueNanos = IDLE;
      outcomes.failed(why);
      idle.add(this);
    }
  }
}
