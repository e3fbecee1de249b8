package synod.node.status;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** The callers that wait for this node's replica to reach a revision. Thread-safe. */
final class RevisionWaiters {
  private final LongSupplier current;
  private final TreeMap<Long, Set<CompletableFuture<Boolean>>> byRevision = new TreeMap<>();

  /**
   * @param current the replica's revision; {@link #wake} must be called after it has advanced
   */
  RevisionWaiters(LongSupplier current) {
    this.current = current;
  }

  /** See {@link NodeStatus#reached}. */
  synchronized CompletableFuture<Boolean> await(long revision) {
    if (current.getAsLong() >= revision) {
      return CompletableFuture.completedFuture(true);
    }
    CompletableFuture<Boolean> waiter = new CompletableFuture<>();
    byRevision.computeIfAbsent(revision, unused -> new HashSet<>()).add(waiter);
    waiter.whenComplete((result, failure) -> forget(revision, waiter));
    return waiter;
  }

  /** Completes the waiters whose revision has been reached. */
  void wake() {
    List<CompletableFuture<Boolean>> reached = new ArrayList<>();
    synchronized (this) {
      while (!byRevision.isEmpty() && byRevision.firstKey() <= current.getAsLong()) {
        reached.addAll(byRevision.pollFirstEntry().getValue());
      }
    }
    // Complete outside the lock, because this runs the callers' callbacks.
    reached.forEach(waiter -> waiter.complete(true));
  }

  private synchronized void forget(long revision, CompletableFuture<Boolean> waiter) {
    Set<CompletableFuture<Boolean>> waiters = byRevision.get(revision);
    if (waiters != null && waiters.remove(waiter) && waiters.isEmpty()) {
      byRevision.remove(revision);
    }
  }
}
