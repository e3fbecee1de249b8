package synod.etcd.watch;

import static java.util.Objects.requireNonNull;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.server.LastSliceSink;
import synod.server.MemoryBudget;
import synod.server.read.Slices;
import synod.store.mvcc.Change;
import synod.store.mvcc.KeySpace;

/**
 * Brings lagging watches up to date. Clients take turns reading one page of the history, and so do
 * the calls of a client and the watches of a call. A client with many lagging watches therefore
 * delays mostly itself. Each page is shared with the other lagging watches that have the same
 * filter. The reads use the memory budget for large responses. Confined to the event loop.
 */
final class LaggingWatches {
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

  private final Watches watches;
  private final ChangeSource source;
  private final WatchScheduler scheduler;

  /** The watches that wait for their turn to read, by call, oldest first. No set is empty. */
  private final Map<WatchCall, Set<Watcher>> byCall = new HashMap<>();

  /** The same watches, by filter. No set is empty. */
  private final Map<WatchFilter, Set<Watcher>> byFilter = new TreeMap<>();

  /**
   * The calls of {@link #byCall} by client, in the order of their turns. A call is absent while it
   * waits for its client to read. No set is empty.
   */
  private final Map<String, Set<WatchCall>> turns = new LinkedHashMap<>();

  private int load;
  private boolean isStartingReads;

  LaggingWatches(Watches watches, ChangeSource source, WatchScheduler scheduler) {
    this.watches = watches;
    this.source = source;
    this.scheduler = scheduler;
  }

  void remove(Watcher watcher) {
    WatchCall call = watcher.call();
    remove(byFilter, watcher.filter(), watcher);
    remove(byCall, call, watcher);
    if (!byCall.containsKey(call)) {
      remove(turns, call.client(), call);
    }
  }

  void add(Watcher watcher) {
    if (!watcher.isClosed()) {
      boolean isFirst = !byCall.containsKey(watcher.call());
      Set<Watcher> alike = byFilter.get(watcher.filter());
      if (alike != null) {
        watcher.share(alike.iterator().next().filter());
      }
      add(byCall, watcher.call(), watcher);
      add(byFilter, watcher.filter(), watcher);
      if (isFirst) {
        awaitTurn(watcher.call());
      }
    }
  }

  private static <K, V> void add(Map<K, Set<V>> sets, K key, V value) {
    sets.computeIfAbsent(key, first -> ShrinkingMap.newSet()).add(value);
  }

  private static <K, V> void remove(Map<K, Set<V>> sets, K key, V value) {
    sets.computeIfPresent(key, (same, set) -> set.remove(value) && set.isEmpty() ? null : set);
  }

  private void awaitTurn(WatchCall call) {
    if (byCall.containsKey(call) && !call.isClosed()) {
      add(turns, call.client(), call);
      startReads();
    }
  }

  private void startReads() {
    if (isStartingReads) {
      return; // This call is reentrant, which happens when a call queues for its next turn.
    }
    isStartingReads = true;
    while (load < MAX_LOAD && !turns.isEmpty()) {
      WatchCall call = takeTurn();
      if (call.isBackedUp()) {
        call.whenDrained().thenRun(() -> awaitTurn(call));
      } else if (!call.isClosed()) {
        Watcher watcher = requireNonNull(byCall.get(call)).iterator().next();
        remove(watcher);
        awaitTurn(call);
        read(watcher);
      }
    }
    isStartingReads = false;
  }

  /** Removes the first call of the first client, and moves that client to the end. */
  private WatchCall takeTurn() {
    String client = turns.keySet().iterator().next();
    Set<WatchCall> calls = requireNonNull(turns.remove(client));
    WatchCall call = calls.iterator().next();
    calls.remove(call);
    if (!calls.isEmpty()) {
      turns.put(client, calls);
    }
    return call;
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
    LastSliceSink<Page> result = new LastSliceSink<>("", watcher::isClosed);
    Function<KeySpace, Slices<Page>> page =
        keys -> new Page(keys, from, span, each -> select(each, filter), watcher.call()::memoryFor);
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
                source.after(Watches.RETRY, endRead);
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

  private void take(Watcher watcher, LastSliceSink<Page> result) {
    MemoryBudget.Reservation reserved = result.memory();
    if (watcher.isClosed()) {
      if (reserved != null) {
        reserved.release();
      }
      return;
    }
    Page page = result.last();
    watches.observe(page.revision());
    WatchCall call = watcher.call();
    Events events = new Events();
    page.changes()
        .forEach(change -> events.add(requireNonNull(change.event(watcher.filter().need()))));
    if (!events.isEmpty() && !call.isBackedUp()) {
      watcher.advance(page.next());
      watcher
          .usedBy(call.catchUp(watcher, events, page.next() - 1, reserved))
          .thenRun(() -> proceed(watcher));
      share(watcher.filter(), events, page);
      return;
    }
    if (reserved != null) {
      reserved.release();
    }
    if (call.isBackedUp()) {
      add(watcher);
    } else if (page.from() <= page.compacted()) {
      call.endCompacted(watcher, page.compacted());
    } else if (page.isAtLargeRevision()) {
      sendLarge(watcher, page.from());
    } else {
      watcher.advance(page.next());
      watches.proceed(watcher);
      share(watcher.filter(), events, page);
    }
  }

  /** The response may wait for long, so it must not refer to a page and thus to an old index. */
  private void sendLarge(Watcher watcher, long revision) {
    watcher
        .usedBy(watcher.call().sendLarge(watcher, source))
        .thenAccept(
            isSent -> {
              if (isSent) {
                watcher.advance(revision + 1);
                proceed(watcher);
              } else if (!watcher.isClosed()) {
                source.after(Watches.RETRY, () -> proceed(watcher));
              }
            });
  }

  /** Continues in a step, because a callback's exception would leave the watch stale unnoticed. */
  private void proceed(Watcher watcher) {
    scheduler.add(() -> watches.proceed(watcher));
  }

  /**
   * Shares the events that one watch has read with the other lagging watches that need them. After
   * a pause, all watches on a prefix lag at once, and they could not keep up with new changes if
   * each watch read the history separately.
   *
   * @param events all events of the page's revisions that match the filter
   */
  private void share(WatchFilter filter, Events events, Page page) {
    Sharing sharing = new Sharing(filter, events, page);
    scheduler.repeat(sharing::hasNext, sharing::offerNext);
  }

  /** Offers a page to the waiting watches of its filter, from the front of their queue. */
  private final class Sharing {
    private final WatchFilter filter;
    private final Events events;
    private final Page page;
    private int unvisited;
    private int mayDecline = MAX_DECLINED;

    Sharing(WatchFilter filter, Events events, Page page) {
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
      WatchCall call = other.call();
      if (other.isClosed()
          || other.next() < page.from()
          || other.next() >= page.next()
          || (!events.isEmpty() && call.isBackedUp())) {
        mayDecline--;
        return;
      }
      // Sending can start reads, which must not include this watch.
      remove(other);
      if (events.isEmpty() || call.offer(List.of(other), events, page.next() - 1).isEmpty()) {
        mayDecline++;
        other.advance(page.next());
        watches.proceed(other);
      } else {
        mayDecline--;
        add(other);
      }
    }
  }
}
