package synod.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Records which threads hold which locks of a client, so that all {@link SynodLock} objects with
 * one name are the same lock. A lock that nobody holds needs no memory. Each method refers to the
 * calling thread. Thread-safe.
 */
final class LockHolds {
  /** A thread's ownership, and how often the thread has locked it for reading and for writing. */
  record Hold(Ownership ownership, int reads, int writes) {}

  /** Includes the client, because decorators of one client may map a prefix to different keys. */
  private record Holder(SynodClient client, String prefix, Thread thread) {
    Holder(LockQueue queue) {
      this(queue.client(), queue.prefix(), Thread.currentThread());
    }
  }

  private final Map<Holder, Hold> locked = new ConcurrentHashMap<>();

  /** The ownerships from blocking calls that have not ended yet. */
  @GuardedBy("this")
  private final Map<Holder, Set<Ownership>> acquired = new HashMap<>();

  @Nullable Hold get(LockQueue queue) {
    return locked.get(new Holder(queue));
  }

  void set(LockQueue queue, Hold hold) {
    if (hold.reads() + hold.writes() == 0) {
      locked.remove(new Holder(queue));
    } else {
      locked.put(new Holder(queue), hold);
    }
  }

  /** Remembers an ownership that is not tied to the thread, until the ownership ends. */
  synchronized void addAcquired(LockQueue queue, Ownership ownership) {
    Holder holder = new Holder(queue);
    acquired.computeIfAbsent(holder, first -> new HashSet<>()).add(ownership);
    ownership.ended().thenRun(() -> removeAcquired(holder, ownership));
  }

  private synchronized void removeAcquired(Holder holder, Ownership ownership) {
    Set<Ownership> all = acquired.get(holder);
    if (all != null && all.remove(ownership) && all.isEmpty()) {
      acquired.remove(holder);
    }
  }

  /** Returns whether the thread has acquired the lock exclusively, and still holds it. */
  synchronized boolean hasAcquiredExclusively(LockQueue queue) {
    return acquired.getOrDefault(new Holder(queue), Set.of()).stream()
        .anyMatch(ownership -> !ownership.isShared() && !ownership.ended().isDone());
  }

  /** Returns whether the thread has acquired the other side of a read-write lock. */
  synchronized boolean hasAcquiredOtherSide(LockQueue queue) {
    return acquired.getOrDefault(new Holder(queue), Set.of()).stream()
        .anyMatch(ownership -> ownership.isShared() != queue.isShared());
  }
}
