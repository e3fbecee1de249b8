package synod.cli.kv;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import synod.cli.io.CancelledException;
import synod.cli.io.HttpAnswer;
import synod.cli.remote.HttpNodes;
import synod.client.exception.RefusedException;
import synod.model.request.Outcome.Reason;

/**
 * A lease that this process keeps alive over HTTP. It gives up a quarter of the TTL before the
 * lease can expire, which leaves time to stop dependent work. Not thread-safe.
 */
public final class HeldLease {
  private static final int NOT_FOUND = 404;

  /** Timeout of one renewal attempt, short so that the calling thread can resume its own work. */
  private static final Duration ATTEMPT = Duration.ofSeconds(1);

  private static final Duration PAUSE = Duration.ofMillis(200);

  private final HttpNodes nodes;
  private final String id;
  private final Duration ttl;

  /** Time just before the last successful renewal was sent. The TTL starts no earlier. */
  private long renewedAt = System.nanoTime();

  /** When to renew next. */
  private long dueAt;

  /**
   * @param id the id of a lease that has just been granted or renewed
   */
  public HeldLease(HttpNodes nodes, String id, Duration ttl) {
    this.nodes = nodes;
    this.id = id;
    this.ttl = ttl;
    dueAt = renewedAt + ttl.dividedBy(3).toNanos();
  }

  /**
   * Keeps the lease alive until the thread is interrupted.
   *
   * @throws RefusedException if the lease has ended, or is about to
   * @throws CancelledException if the thread is interrupted
   */
  void keep() {
    try {
      while (true) {
        TimeUnit.NANOSECONDS.sleep(Math.max(0, dueAt - System.nanoTime()));
        renewIfDue();
      }
    } catch (InterruptedException e) {
      throw new CancelledException(e);
    }
  }

  /** Renews the lease if a third of its TTL has elapsed. */
  public void renewIfDue() {
    if (System.nanoTime() - dueAt >= 0) {
      renew();
    }
  }

  /**
   * Renews the lease. If no node responds, the next renewal becomes due shortly.
   *
   * @throws RefusedException if the lease has ended, or is about to
   */
  public void renew() {
    long now = System.nanoTime();
    if (now - renewedAt > ttl.toNanos() / 4 * 3) {
      throw new RefusedException(
          Reason.UNAVAILABLE, "the lease could not be renewed, and is about to end");
    }
    try {
      HttpAnswer answer = nodes.sendAny("POST", LeaseCommand.path(id) + "/keep-alive", ATTEMPT);
      if (answer.status() == NOT_FOUND) {
        throw new RefusedException(Reason.INVALID, "the lease has ended");
      }
      answer.expectOk();
      renewedAt = now;
      dueAt = now + ttl.dividedBy(3).toNanos();
    } catch (RefusedException e) {
      if (e.reason() == Reason.INVALID) {
        throw e;
      }
      dueAt = System.nanoTime() + PAUSE.toNanos();
    }
  }
}
