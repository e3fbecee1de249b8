package synod.api.etcd.watch;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Holds back new watches that start in the past while a fleet returns, because a late event costs
 * an agent less than a late renewal of its lease. The watches then catch up together, beginning
 * with the earliest revision, so that those with the same filter share one read of the history.
 * Confined to the event loop, except for {@link #size}.
 *
 * <p>Invariant: a watch is held back only once, and until the first check after {@link #MAX_DELAY}
 * at the latest.
 */
final class DeferredReplays {
  static final Duration MAX_DELAY = Duration.ofSeconds(5);

  /** How often the waiting watches check whether the surge has ended. */
  private static final Duration POLL = Duration.ofMillis(100);

  private final ChangeSource source;
  private final WatchScheduler scheduler;
  private final Consumer<Watcher> replay;

  /** The waiting watches by their first revision. No set is empty. */
  private final NavigableMap<Long, Set<Watcher>> waiting = new TreeMap<>();

  private volatile int size;

  /** Whether {@link #poll} is scheduled. */
  private boolean isPolling;

  DeferredReplays(ChangeSource source, WatchScheduler scheduler, Consumer<Watcher> replay) {
    this.source = source;
    this.scheduler = scheduler;
    this.replay = replay;
  }

  /** Replays the history for a new watch, now or later. */
  void add(Watcher watcher) {
    if (!source.isSurging()) {
      replay.accept(watcher);
      return;
    }
    waiting.computeIfAbsent(watcher.next(), _ -> ShrinkingMap.newSet()).add(watcher);
    count(1);
    if (!isPolling) {
      isPolling = true;
      poll(source.nanoTime() + MAX_DELAY.toNanos());
    }
  }

  void remove(Watcher watcher) {
    Set<Watcher> alike = waiting.get(watcher.next());
    if (alike != null && alike.remove(watcher)) {
      count(-1);
      if (alike.isEmpty()) {
        waiting.remove(watcher.next());
      }
    }
  }

  private void count(int change) {
    int changed = size + change;
    size = changed;
  }

  /** The number of waiting watches. Thread-safe. */
  int size() {
    return size;
  }

  private void poll(long deadline) {
    if (source.isSurging() && source.nanoTime() - deadline < 0) {
      source.after(POLL, () -> poll(deadline));
    } else {
      isPolling = false;
      scheduler.add(() -> scheduler.repeat(() -> !waiting.isEmpty(), this::replayFirst));
    }
  }

  private void replayFirst() {
    Watcher first = requireNonNull(waiting.firstEntry()).getValue().iterator().next();
    remove(first);
    replay.accept(first);
  }
}
