package synod.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.client.exception.Refusals;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;
import synod.model.Command;
import synod.model.Result;
import synod.model.request.Operation;
import synod.model.request.Outcome;

/**
 * A lease that this client keeps alive until it is revoked or the client is closed. Its keys are
 * deleted when it ends: for what is true only as long as this process is there. Any thread may
 * call.
 *
 * <p>If it can't be renewed, it counts as {@link #lost} by this process's own clock, a quarter of
 * the ttl before the store may delete its keys. So there is time to stop what depends on it.
 */
public final class Lease implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Lease.class);

  /** Pause after an attempt to renew it that failed at once. */
  private static final Duration PAUSE = Duration.ofMillis(100);

  private static final int HEXADECIMAL = 16;

  private final SynodClient client;
  private final Scheduler scheduler;
  private final long id;
  private final Duration ttl;

  /** Each borrower's own, so that the callbacks of earlier ones aren't kept. */
  private volatile CompletableFuture<String> lost = new Pending<>();

  /** A moment before the last renewal was sent: it lasts for its ttl from here at least. */
  private volatile long renewedAt;

  private volatile boolean isReleased;

  /** When {@link #giveBack} was called; null while it is in use. */
  private volatile Long spareSince;

  Lease(SynodClient client, long id, Duration ttl, long grantedAt) {
    this.client = client;
    this.scheduler = client.scheduler();
    this.id = id;
    this.ttl = ttl;
    this.renewedAt = grantedAt;
    client.leases().add(this);
    renewLater();
    watchEnd();
  }

  public long id() {
    return id;
  }

  /** The id in hexadecimal, as in the keys of locks and in etcdctl's output. */
  public String name() {
    return Long.toString(id, HEXADECIMAL);
  }

  /** How long it lasts without a renewal. */
  public Duration ttl() {
    return ttl;
  }

  /**
   * Whether its keys certainly still exist, unless somebody has deleted them. Looks at the clock,
   * so that it is right even in a process that was suspended a moment ago.
   */
  public boolean isAlive() {
    return !isReleased && !lost.isDone() && left() > 0;
  }

  /**
   * The time for which its keys certainly still exist if it isn't renewed any more; a quarter of
   * the ttl longer than it counts as alive.
   */
  public Duration remaining() {
    long nanos = renewedAt + ttl.toNanos() - scheduler.nanoTime();
    return isReleased ? Duration.ZERO : Duration.ofNanos(Math.max(0, nanos));
  }

  /** Nanoseconds until it counts as lost, unless it is renewed. */
  private long left() {
    return renewedAt + ttl.toNanos() / 4 * 3 - scheduler.nanoTime();
  }

  /**
   * Completes when the lease is lost, with the reason; never after {@link #revoke}. Callbacks run
   * on threads of their own and may wait.
   */
  public CompletionStage<String> lost() {
    return lost;
  }

  private void renewLater() {
    long due = renewedAt + ttl.toNanos() / 3;
    scheduler.later(Duration.ofNanos(Math.max(0, due - scheduler.nanoTime())), this::renew);
  }

  private void renew() {
    if (isReleased || lost.isDone()) {
      return;
    }
    Long spare = spareSince;
    if (spare != null
        && scheduler.nanoTime() - spare > LeaseKeeper.IDLE.toNanos()
        && client.leases().removeSpare(this)) {
      revoke();
      return;
    }
    long now = scheduler.nanoTime();
    client.execute(
        new Operation.Write(new Command.RenewLeases(List.of(id))),
        Duration.ofNanos(Math.max(PAUSE.toNanos(), left())),
        outcome -> {
          if (outcome instanceof Outcome.Written written
              && written.result() instanceof Result.LeasesRenewed renewed) {
            if (renewed.ttlsMillis().get(0) == 0) {
              lose("the lease " + name() + " has ended");
            } else {
              renewedAt = now;
              renewLater();
            }
          } else if (client.isClosed()) {
            lose("the client is closed, so that nobody renews the lease " + name());
          } else {
            scheduler.later(PAUSE, this::renew);
          }
        });
  }

  /** Looks after the end, which comes without an answer from any node. */
  private void watchEnd() {
    long left = left();
    if (isReleased || lost.isDone()) {
      return;
    }
    if (left <= 0) {
      lose("the lease " + name() + " could not be renewed in time, and is about to end");
    } else {
      scheduler.later(Duration.ofNanos(left), this::watchEnd);
    }
  }

  synchronized void lose(String why) {
    client.leases().remove(this);
    if (!isReleased) {
      if (spareSince == null) {
        LOG.info("Lost a lease: {}", why);
      }
      lost.completeAsync(() -> why, scheduler.callbacks());
    }
  }

  /**
   * Ends the lease at once and deletes its keys. The result is the revision that did so; one that
   * had ended before is no error, and its result the store's revision.
   */
  public Pending<Long> revoke() {
    letGo();
    return client.write(
        new Command.RevokeLease(id),
        null,
        (result, slot) -> {
          if (result instanceof Result.LeaseRevoked revoked) {
            return revoked.revision();
          } else if (result instanceof Result.LeaseNotFound) {
            return 0L;
          }
          throw Refusals.of(result);
        });
  }

  /** Renews it no more: its keys remain for at most the ttl, also if the client is closed. */
  public void letGo() {
    isReleased = true;
    client.leases().remove(this);
  }

  /**
   * Keeps a lease that has no keys any more for the next {@link SynodClient#borrowLease}. It is
   * revoked if nobody wants it for a minute.
   */
  public void giveBack() {
    spareSince = scheduler.nanoTime();
    client.leases().addSpare(this);
  }

  /** Passes it on to the next borrower; returns false if it is lost already. */
  synchronized boolean borrow() {
    boolean isBorrowed = isAlive();
    if (isBorrowed) {
      spareSince = null;
      lost = new Pending<>();
    }
    return isBorrowed;
  }

  /** {@link #revoke Revokes} it and waits for that; if no node answers, it ends by itself. */
  @Override
  public void close() {
    try {
      revoke().await();
    } catch (RefusedException | UnknownOutcomeException e) {
      LOG.info("A lease was not revoked and ends by itself: {}", e.getMessage());
    }
  }
}
