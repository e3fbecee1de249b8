package synod.admin.etcd;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import synod.platform.concurrent.Timers;

/**
 * Lets many calls wait for one event, each with its own timeout. Unlike the event's future, it
 * retains nothing of a call that has timed out. Thread-safe.
 */
final class SharedWait {
  private final CompletableFuture<?> event;
  private final Set<CompletableFuture<Void>> waiting = ConcurrentHashMap.newKeySet();

  SharedWait(CompletableFuture<?> event) {
    this.event = event;
    event.whenComplete((result, failure) -> waiting.forEach(call -> call.complete(null)));
  }

  boolean isDone() {
    return event.isDone();
  }

  /** Returns a future that completes normally with the event or after the timeout. */
  CompletableFuture<Void> atMost(Duration timeout) {
    CompletableFuture<Void> call = new CompletableFuture<>();
    waiting.add(call);
    call.thenRun(() -> waiting.remove(call));
    if (isDone()) {
      call.complete(null);
    }
    return Timers.completeOnTimeout(call, null, timeout);
  }
}
