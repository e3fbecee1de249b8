package synod.node.state;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import synod.platform.concurrent.Timers;

/**
 * The callers that wait for a change of the {@link NodeSummary} or the {@link AuthState}.
 * Thread-safe.
 */
public final class FactWaiters {
  private final LongSupplier current;
  private final TreeMap<Long, Set<CompletableFuture<Boolean>>> byRevision = new TreeMap<>();
  private final Map<CompletableFuture<Boolean>, BooleanSupplier> byCondition =
      new ConcurrentHashMap<>();
  private boolean wasRevisionAwaited;

  /**
   * @param current the replica's revision; {@link #wake} must be called after it has advanced
   */
  public FactWaiters(LongSupplier current) {
    this.current = current;
  }

  /**
   * Returns a future that completes with true when this node's replica reaches the revision, and
   * with false if the replica stalls meanwhile. To stop waiting, the caller completes the future
   * itself.
   */
  public synchronized CompletableFuture<Boolean> reached(long revision) {
    wasRevisionAwaited = true;
    if (current.getAsLong() >= revision) {
      return CompletableFuture.completedFuture(true);
    }
    CompletableFuture<Boolean> waiter = new CompletableFuture<>();
    byRevision.computeIfAbsent(revision, unused -> new HashSet<>()).add(waiter);
    waiter.whenComplete((result, failure) -> forget(revision, waiter));
    return waiter;
  }

  /**
   * Returns a future that completes with true when a condition holds. To stop waiting, the caller
   * completes the future itself. The condition and the future's callbacks run on the threads that
   * change the facts, so they must be thread-safe and must not block.
   */
  public CompletableFuture<Boolean> until(BooleanSupplier condition) {
    CompletableFuture<Boolean> waiter = new CompletableFuture<>();
    // Register before the first check, so that no change is missed.
    byCondition.put(waiter, condition);
    waiter.whenComplete((result, failure) -> byCondition.remove(waiter));
    check(waiter, condition);
    return waiter;
  }

  /**
   * Like {@link #until(BooleanSupplier)}, but the future completes with false after the timeout.
   */
  public CompletableFuture<Boolean> until(BooleanSupplier condition, Duration timeout) {
    return Timers.completeOnTimeout(until(condition), false, timeout);
  }

  private static void check(CompletableFuture<Boolean> waiter, BooleanSupplier condition) {
    try {
      if (condition.getAsBoolean()) {
        waiter.complete(true);
      }
    } catch (RuntimeException e) {
      // The failure belongs to the waiter, and must not stop the role that changed the facts.
      waiter.completeExceptionally(e);
    }
  }

  /**
   * Blocks until a condition holds, or returns false after the timeout. The condition is evaluated
   * after each {@link #wake} and must not block.
   */
  public synchronized boolean await(BooleanSupplier condition, Duration timeout)
      throws InterruptedException {
    long left = NANOSECONDS.convert(timeout);
    long deadline = System.nanoTime() + left;
    while (!condition.getAsBoolean()) {
      if (left <= 0) {
        return false;
      }
      NANOSECONDS.timedWait(this, left);
      left = deadline - System.nanoTime();
    }
    return true;
  }

  /**
   * Wakes the blocked threads, and completes the waiters whose revision or condition has been
   * reached.
   */
  public void wake() {
    List<CompletableFuture<Boolean>> reached = new ArrayList<>();
    synchronized (this) {
      notifyAll();
      while (!byRevision.isEmpty() && byRevision.firstKey() <= current.getAsLong()) {
        reached.addAll(byRevision.pollFirstEntry().getValue());
      }
    }
    // Complete outside the lock, because this runs the callers' callbacks.
    reached.forEach(waiter -> waiter.complete(true));
    if (!byCondition.isEmpty()) {
      byCondition.forEach(FactWaiters::check);
    }
  }

  /** Whether a caller has waited for a revision since the previous call. */
  public synchronized boolean takeInterest() {
    boolean hasWaited = wasRevisionAwaited;
    wasRevisionAwaited = !byRevision.isEmpty();
    return hasWaited;
  }

  /** Ends all waits for a revision, because the replica has stalled. */
  public void giveUpRevisions() {
    List<CompletableFuture<Boolean>> waiting;
    synchronized (this) {
      waiting = byRevision.values().stream().flatMap(Set::stream).toList();
    }
    waiting.forEach(waiter -> waiter.complete(false));
  }

  private synchronized void forget(long revision, CompletableFuture<Boolean> waiter) {
    Set<CompletableFuture<Boolean>> waiters = byRevision.get(revision);
    if (waiters != null && waiters.remove(waiter) && waiters.isEmpty()) {
      byRevision.remove(revision);
    }
  }
}
