package synod.cli.kv;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import synod.cli.io.CancelledException;
import synod.cli.remote.HttpNodes;
import synod.cli.remote.HttpNodes.Answer;
import synod.client.exception.RefusedException;
import synod.model.request.Outcome.Reason;

/**
 * A lease that this program keeps alive. It gives up a quarter of the ttl before the lease may end,
 * so that there is time to stop what depends on it. Belongs to one thread.
 */
public final class HeldLease {
  private static final int NOT_FOUND = 404;

  /** Time limit of an attempt to renew, after which the thread looks after its own things again. */
  private static final Duration ATTEMPT = Duration.ofSeconds(1);

  private static final Duration PAUSE = Duration.ofMillis(200);

  private final HttpNodes nodes;
  private final String id;
  private final Duration ttl;

  /**
   * A moment before the last successful renewal: the lease lasts for its ttl from here at least.
   */
  private long renewedAt = System.nanoTime();

  /** When to renew next. */
  private long dueAt;

  /**
   * @param id of a lease that was granted or renewed just now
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

  /** Renews it if a third of the ttl is over. */
  public void renewIfDue() {
    if (System.nanoTime() - dueAt >= 0) {
      renew();
    }
  }

  /**
   * Renews it, or has it renewed soon if no node answers.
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
      Answer answer = nodes.sendAny("POST", LeaseCommand.path(id) + "/keep-alive", ATTEMPT);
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
