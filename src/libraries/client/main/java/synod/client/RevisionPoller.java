package synod.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import synod.client.internal.ClientErrorMapper;
import synod.model.KeyRange;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;

/**
 * Waits for the store's next revision on behalf of all watches of a client, so that they share one
 * long-poll request. Thread-safe.
 */
final class RevisionPoller {
  /**
   * Timeout of a long poll. When a poll times out, a linearizable read checks whether the node is
   * lagging.
   */
  private static final Duration POLL_TIMEOUT = Duration.ofSeconds(3);

  /**
   * Minimum time between polls. Each poll causes a read of the {@link ChangeFeed}, so the delay
   * lets one read cover several revisions.
   */
  private static final Duration GATHER = Duration.ofMillis(10);

  private static final Duration PAUSE = Duration.ofMillis(200);

  private final ClientContext client;
  private final List<Waiter> waiters = new ArrayList<>();

  /** The highest revision that any node is known to have. */
  private long known;

  private boolean isAsking;
  private long askedAt;

  /**
   * @param scope a query that the waiting watch is authorized to run
   * @param end completes when the watch has stopped waiting
   */
  private record Waiter(long revision, Query scope, Future<?> end, Runnable then) {}

  RevisionPoller(ClientContext client) {
    this.client = client;
    askedAt = client.scheduler().nanoTime() - GATHER.toNanos();
  }

  /**
   * Runs a task once the store has reached a revision.
   *
   * @param seen the highest revision that the caller has seen
   * @param end completes when the caller has stopped waiting
   */
  void await(long revision, long seen, KeyRange keys, Future<?> end, Runnable then) {
    boolean isThere;
    boolean isNews;
    synchronized (this) {
      isNews = seen > known;
      known = Math.max(known, seen);
      isThere = revision <= known;
      if (!isThere) {
        waiters.add(new Waiter(revision, new Query.Revisions(keys), end, then));
      }
    }
    if (isNews) {
      // The next poll asks for a later revision, so it would not release these waiters.
      release();
    }
    if (isThere) {
      then.run();
    } else {
      askLater();
    }
  }

  private void askLater() {
    long rest;
    synchronized (this) {
      if (isAsking || !hasWaiters()) {
        return;
      }
      isAsking = true;
      rest = GATHER.toNanos() - (client.scheduler().nanoTime() - askedAt);
    }
    if (rest > 0) {
      client.scheduler().later(Duration.ofNanos(rest), this::ask);
    } else {
      ask();
    }
  }

  private synchronized boolean hasWaiters() {
    waiters.removeIf(waiter -> waiter.end().isDone());
    return !waiters.isEmpty();
  }

  private void ask() {
    Waiter first;
    long next;
    synchronized (this) {
      if (!hasWaiters()) {
        isAsking = false; // The waiters have left since this poll was scheduled.
        return;
      }
      askedAt = client.scheduler().nanoTime();
      first = waiters.get(0);
      next = known + 1;
    }
    client
        .operations()
        .await(
            new Operation.StaleRead(first.scope(), next),
            POLL_TIMEOUT,
            outcome -> {
              if (!take(first, outcome)) {
                askLeader(first);
              }
            });
  }

  /**
   * Asks the leader whether the store has a newer revision. Called when the polled node has made no
   * progress.
   */
  private void askLeader(Waiter first) {
    client
        .operations()
        .execute(
            new Operation.LinearizableRead(first.scope()),
            null,
            outcome -> {
              if (!take(first, outcome)) {
                client.watchRetries().failed(outcome);
                client.scheduler().later(PAUSE, this::again);
              }
            });
  }

  private void again() {
    synchronized (this) {
      isAsking = false;
    }
    askLater();
  }

  /**
   * Handles the outcome of a poll. Returns false if the poll timed out or no node could serve it.
   */
  private boolean take(Waiter first, Outcome outcome) {
    if (outcome instanceof Outcome.Answered answered) {
      client.watchRetries().succeeded();
      synchronized (this) {
        known = Math.max(known, answered.answer().revision());
      }
      release();
    } else if (outcome instanceof Outcome.Refused refused
        && ClientErrorMapper.isPermanent(refused)) {
      // Wake the waiting watch. Its own read will then fail with the same error as this poll.
      synchronized (this) {
        waiters.remove(first);
      }
      first.then().run();
    } else {
      return false;
    }
    synchronized (this) {
      isAsking = false;
    }
    askLater();
    return true;
  }

  private void release() {
    List<Waiter> released;
    synchronized (this) {
      Predicate<Waiter> isDue = waiter -> waiter.revision() <= known;
      released = waiters.stream().filter(isDue).toList();
      waiters.removeIf(isDue);
    }
    released.forEach(waiter -> waiter.then().run());
  }
}
