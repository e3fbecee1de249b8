package synod.api.etcd.watch;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import synod.api.etcd.rpc.CallHandler;

/**
 * Sends progress notifications, on request and periodically. They are sent only in jobs of {@link
 * WatchScheduler}, and therefore never in the middle of a delivery. Confined to the event loop.
 */
final class WatchProgress {
  private final ChangeSource source;
  private final WatchScheduler scheduler;
  private final LongSupplier delivered;
  private final Duration interval;

  /** The calls that have an up-to-date watch. */
  private final Set<ServerWatchStream> streams = new LinkedHashSet<>();

  /** Calls with a pending request, mapped to the revision that each call is waiting for. */
  private final Map<ServerWatchStream, Long> asked = new LinkedHashMap<>();

  /** The calls whose periodic notifications have not all been sent. */
  private final Set<ServerWatchStream> notifying = new HashSet<>();

  /** Summarizes a call's up-to-date watches, so that a request need not visit them. */
  static final class Positions {
    /** The number of watches for each {@link Watcher#earliestProgress}. */
    private final NavigableMap<Long, Integer> earliest = new TreeMap<>();

    private int watches;

    private void count(Watcher watcher, int change) {
      watches += change;
      earliest.merge(
          watcher.earliestProgress(), change, (had, more) -> had + more == 0 ? null : had + more);
    }
  }

  /**
   * @param delivered supplies the revision up to which the up-to-date watches have been served
   * @param interval the interval between notifications for idle watches that request them
   */
  WatchProgress(
      ChangeSource source, WatchScheduler scheduler, LongSupplier delivered, Duration interval) {
    this.source = source;
    this.scheduler = scheduler;
    this.delivered = delivered;
    this.interval = interval;
    source.after(interval, this::notifyAllIdle);
  }

  /** Records that a watch has become up to date. */
  void joined(Watcher watcher) {
    watcher.stream().positions().count(watcher, 1);
    streams.add(watcher.stream());
  }

  /** Records that a watch is no longer up to date, and drops its call's pending request. */
  void left(Watcher watcher) {
    ServerWatchStream stream = watcher.stream();
    stream.positions().count(watcher, -1);
    asked.remove(stream);
    if (stream.positions().watches == 0) {
      streams.remove(stream);
    }
  }

  /** Whether a call has watches, and all of them are up to date. */
  static boolean isCurrent(ServerWatchStream stream) {
    return !stream.watchers().isEmpty() && stream.positions().watches == stream.watchers().size();
  }

  /** Answers a request once the given revision has been delivered. Must be called from a step. */
  CompletionStage<Void> ask(ServerWatchStream stream, long revision) {
    if (isCurrent(stream)) {
      asked.put(stream, revision);
      answerIfReached(stream);
    }
    return CallHandler.DONE;
  }

  /** The job that answers the pending requests after a delivery. */
  void answerAsked() {
    if (!asked.isEmpty()) {
      scheduler.forEach(List.copyOf(asked.keySet()), this::answerIfReached);
    }
  }

  private void answerIfReached(ServerWatchStream stream) {
    long revision = delivered.getAsLong();
    if (asked.getOrDefault(stream, Long.MAX_VALUE) <= revision) {
      asked.remove(stream);
      // The client may have created more watches since it requested a progress notification.
      if (isCurrent(stream) && stream.positions().earliest.lastKey() <= revision) {
        stream.sendProgress(ServerWatchStream.ALL, revision);
      }
    }
  }

  private void notifyAllIdle() {
    source.after(interval, this::notifyAllIdle);
    scheduler.add(
        () ->
            scheduler.forEach(
                List.copyOf(streams),
                stream -> {
                  if (notifying.add(stream)) {
                    notifyIdle(stream, Long.MIN_VALUE);
                  }
                }));
  }

  /**
   * Notifies some of a call's watches, and continues when the client has taken the responses. Only
   * an ID is kept meanwhile, because a list would retain the watches that are cancelled.
   */
  private void notifyIdle(ServerWatchStream stream, long firstId) {
    long revision = delivered.getAsLong();
    CompletionStage<Void> sent = CallHandler.DONE;
    List<Watcher> part = new ArrayList<>();
    Iterator<Watcher> rest = stream.watchersFrom(firstId).iterator();
    while (part.size() < WatchDispatcher.WATCHES_PER_STEP && rest.hasNext()) {
      part.add(rest.next());
    }
    Long nextId = rest.hasNext() ? rest.next().id() : null;
    for (Watcher watcher : part) {
      if (watcher.group() != null) {
        if (watcher.wantsProgress()
            && !watcher.isActive()
            && watcher.earliestProgress() <= revision) {
          sent = stream.sendProgress(watcher.id(), revision);
        }
        watcher.setActive(false);
      }
    }
    if (nextId != null) {
      sent.thenRun(() -> scheduler.add(() -> notifyIdle(stream, nextId)));
    } else {
      sent.thenRun(() -> notifying.remove(stream));
    }
  }
}
