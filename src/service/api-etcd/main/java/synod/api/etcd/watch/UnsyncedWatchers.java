package synod.api.etcd.watch;

import static java.util.Objects.requireNonNull;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.access.LastSliceSink;
import synod.access.memory.MemoryBudget;
import synod.access.read.Slices;
import synod.store.mvcc.Change;
import synod.store.mvcc.MvccView;

/**
 * Brings lagging watches up to date. Clients take turns reading one page of the history, and so do
 * the calls of a client and the watches of a call. A client with many lagging watches therefore
 * delays mostly itself. Each page is shared with the other lagging watches that have the same
 * filter. The reads use the memory budget for large responses. Confined to the event loop.
 */
final class UnsyncedWatchers {
  /**
   * Maximum number of concurrent short reads. A short read covers only a small {@link
   * ChangeIndexRange}.
   */
  private static final int MAX_LOAD = 128;

  /** A long read counts as this many short reads, because its metadata alone can fill a page. */
  private static final int SCAN_LOAD = MAX_LOAD / 2;

  /**
   * The number of watches that may decline a shared page, in addition to one for each watch that
   * accepts it. Without a limit, each read would visit all watches that wait for a slow client.
   */
  private static final int MAX_DECLINED = 256;

  private final WatchDispatcher dispatcher;
  private final ChangeSource source;
  private final WatchScheduler scheduler;

  /** The watches that wait for their turn to read, by call, oldest first. No set is empty. */
  private final Map<ServerWatchStream, Set<Watcher>> byCall = new HashMap<>();

  /** The same watches, by filter. No set is empty. */
  private final Map<WatchFilter, Set<Watcher>> byFilter = new TreeMap<>();

  /**
   * The calls of {@link #byCall} by client, in the order of their turns. A call is absent while it
   * waits for its client to read. No set is empty.
   */
  private final Map<String, Set<ServerWatchStream>> turns = new LinkedHashMap<>();

  private int load;
  private boolean isStartingReads;

  UnsyncedWatchers(WatchDispatcher dispatcher, ChangeSource source, WatchScheduler scheduler) {
    this.dispatcher = dispatcher;
    this.source = source;
    this.scheduler = scheduler;
  }

  void remove(Watcher watcher) {
    ServerWatchStream stream = watcher.stream();
    remove(byFilter, watcher.filter(), watcher);
    remove(byCall, stream, watcher);
    if (!byCall.containsKey(stream)) {
      remove(turns, stream.client(), stream);
    }
  }

  void add(Watcher watcher) {
    if (!watcher.isClosed()) {
      boolean isFirst = !byCall.containsKey(watcher.stream());
      Set<Watcher> alike = byFilter.get(watcher.filter());
      if (alike != null) {
        watcher.share(alike.iterator().next().filter());
      }
      add(byCall, watcher.stream(), watcher);
      add(byFilter, watcher.filter(), watcher);
      if (isFirst) {
        awaitTurn(watcher.stream());
      }
    }
  }

  private static <K, V> void add(Map<K, Set<V>> sets, K key, V value) {
    sets.computeIfAbsent(key, first -> ShrinkingMap.newSet()).add(value);
  }

  private static <K, V> void remove(Map<K, Set<V>> sets, K key, V value) {
    sets.computeIfPresent(key, (same, set) -> set.remove(value) && set.isEmpty() ? null : set);
  }

  private void awaitTurn(ServerWatchStream stream) {
    if (byCall.containsKey(stream) && !stream.isClosed()) {
      add(turns, stream.client(), stream);
      startReads();
    }
  }

  private void startReads() {
    if (isStartingReads) {
      return; // This call is reentrant, which happens when a call queues for its next turn.
    }
    isStartingReads = true;
    while (load < MAX_LOAD && !turns.isEmpty()) {
      ServerWatchStream stream = takeTurn();
      if (stream.isBackedUp()) {
        stream.whenDrained().thenRun(() -> awaitTurn(stream));
      } else if (!stream.isClosed()) {
        Watcher watcher = requireNonNull(byCall.get(stream)).iterator().next();
        remove(watcher);
        awaitTurn(stream);
        read(watcher);
      }
    }
    isStartingReads = false;
  }

  /** Removes the first call of the first client, and moves that client to the end. */
  private ServerWatchStream takeTurn() {
    String client = turns.keySet().iterator().next();
    Set<ServerWatchStream> streams = requireNonNull(turns.remove(client));
    ServerWatchStream stream = streams.iterator().next();
    streams.remove(stream);
    if (!streams.isEmpty()) {
      turns.put(client, streams);
    }
    return stream;
  }

  private void read(Watcher watcher) {
    WatchFilter filter = watcher.filter();
    long from = watcher.next();
    ChangeIndexRange span = watcher.span();
    boolean isShort = span != null && span.isShort();
    int added = isShort ? 1 : SCAN_LOAD;
    load += added;
    // Attribute the read to the node, not to the client. A read that waited for one client's share
    // of the pinned views would block the watches of all other clients.
    LastSliceSink<ChangePage> result = new LastSliceSink<>("", watcher::isClosed);
    Function<MvccView, Slices<ChangePage>> page =
        keys ->
            new ChangePage(
                keys, from, span, each -> select(each, filter), watcher.stream()::memoryFor);
    watcher
        .usedBy(source.send(isShort, page, result))
        .whenComplete(
            (done, failure) -> {
              // The read counts until its page is shared, which limits the pages in memory.
              Runnable endRead =
                  () -> {
                    load -= added;
                    startReads();
                  };
              if (failure != null) {
                add(watcher);
                source.after(WatchDispatcher.RETRY, endRead);
              } else {
                scheduler.add(() -> take(watcher, result));
                scheduler.add(endRead);
              }
            });
  }

  private static @Nullable LoadedChange select(Change change, WatchFilter filter) {
    LoadedChange.Need need = filter.need(change.version());
    return need == LoadedChange.Need.NOTHING ? null : new LoadedChange(change, need);
  }

  private void take(Watcher watcher, LastSliceSink<ChangePage> result) {
    MemoryBudget.Reservation reserved = result.memory();
    if (watcher.isClosed()) {
      if (reserved != null) {
        reserved.release();
      }
      return;
    }
    ChangePage page = result.last();
    dispatcher.observe(page.revision());
    ServerWatchStream stream = watcher.stream();
    EventBatch events = new EventBatch();
    page.changes()
        .forEach(change -> events.add(requireNonNull(change.event(watcher.filter().need()))));
    if (!events.isEmpty() && !stream.isBackedUp()) {
      watcher.advance(page.next());
      watcher
          .usedBy(stream.catchUp(watcher, events, page.next() - 1, reserved))
          .thenRun(() -> proceed(watcher));
      share(watcher.filter(), events, page);
      return;
    }
    if (reserved != null) {
      reserved.release();
    }
    if (stream.isBackedUp()) {
      add(watcher);
    } else if (page.from() <= page.compacted()) {
      stream.endCompacted(watcher, page.compacted());
    } else if (page.isAtLargeRevision()) {
      sendLarge(watcher, page.from());
    } else {
      watcher.advance(page.next());
      dispatcher.proceed(watcher);
      share(watcher.filter(), events, page);
    }
  }

  /** The response may wait for long, so it must not refer to a page and thus to an old index. */
  private void sendLarge(Watcher watcher, long revision) {
    watcher
        .usedBy(watcher.stream().sendLarge(watcher, source))
        .thenAccept(
            isSent -> {
              if (isSent) {
                watcher.advance(revision + 1);
                proceed(watcher);
              } else if (!watcher.isClosed()) {
                source.after(WatchDispatcher.RETRY, () -> proceed(watcher));
              }
            });
  }

  /** Continues in a step, because a callback's exception would leave the watch stale unnoticed. */
  private void proceed(Watcher watcher) {
    scheduler.add(() -> dispatcher.proceed(watcher));
  }

  /**
   * Shares the events that one watch has read with the other lagging watches that need them. After
   * a pause, all watches on a prefix lag at once, and they could not keep up with new changes if
   * each watch read the history separately.
   *
   * @param events all events of the page's revisions that match the filter
   */
  private void share(WatchFilter filter, EventBatch events, ChangePage page) {
    Sharing sharing = new Sharing(filter, events, page);
    scheduler.repeat(sharing::hasNext, sharing::offerNext);
  }

  /** Offers a page to the waiting watches of its filter, from the front of their queue. */
  private final class Sharing {
    private final WatchFilter filter;
    private final EventBatch events;
    private final ChangePage page;
    private int unvisited;
    private int mayDecline = MAX_DECLINED;

    Sharing(WatchFilter filter, EventBatch events, ChangePage page) {
      this.filter = filter;
      this.events = events;
      this.page = page;
      unvisited = byFilter.getOrDefault(filter, Set.of()).size();
    }

    boolean hasNext() {
      return unvisited > 0 && mayDecline > 0 && byFilter.containsKey(filter);
    }

    void offerNext() {
      unvisited--;
      Set<Watcher> queue = requireNonNull(byFilter.get(filter));
      Watcher other = queue.iterator().next();
      queue.remove(other);
      queue.add(other);
      ServerWatchStream stream = other.stream();
      if (other.isClosed()
          || other.next() < page.from()
          || other.next() >= page.next()
          || (!events.isEmpty() && stream.isBackedUp())) {
        mayDecline--;
        return;
      }
      // Sending can start reads, which must not include this watch.
      remove(other);
      if (events.isEmpty() || stream.offer(List.of(other), events, page.next() - 1).isEmpty()) {
        mayDecline++;
        other.advance(page.next());
        dispatcher.proceed(other);
      } else {
        mayDecline--;
        add(other);
      }
    }
  }
}
