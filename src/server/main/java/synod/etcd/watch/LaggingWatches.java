package synod.etcd.watch;

import static java.util.Objects.requireNonNull;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.server.Collector;
import synod.server.MemoryBudget;
import synod.store.mvcc.Change;

/**
 * Brings lagging watches up to date. The watches take turns reading one page of the history. Each
 * page is shared with the other lagging watches that have the same filter. The reads use the memory
 * budget for large responses. Confined to the event loop.
 */
final class LaggingWatches {
  /** Maximum number of concurrent short reads. A short read covers only a small {@link Span}. */
  private static final int MAX_LOAD = 128;

  /** A long read counts as this many short reads, because its metadata alone can fill a page. */
  private static final int SCAN_LOAD = MAX_LOAD / 2;

  private final Watches watches;
  private final ChangeSource source;

  /** Lagging watches that wait for their turn to read one page of the history, oldest first. */
  private final Set<Watcher> behind = new LinkedHashSet<>();

  /** The waiting lagging watches, grouped by filter. */
  private final Map<WatchFilter, Set<Watcher>> byFilter = new HashMap<>();

  private int load;
  private boolean isStartingReads;

  LaggingWatches(Watches watches, ChangeSource source) {
    this.watches = watches;
    this.source = source;
  }

  void remove(Watcher watcher) {
    if (behind.remove(watcher)) {
      Set<Watcher> alike = requireNonNull(byFilter.get(watcher.filter()));
      alike.remove(watcher);
      if (alike.isEmpty()) {
        byFilter.remove(watcher.filter());
      }
    }
  }

  void add(Watcher watcher) {
    if (!watcher.isClosed()) {
      behind.add(watcher);
      byFilter.computeIfAbsent(watcher.filter(), first -> new LinkedHashSet<>(2)).add(watcher);
      startReads();
    }
  }

  private void startReads() {
    if (isStartingReads) {
      return; // This call is reentrant, which happens when a read fails immediately.
    }
    isStartingReads = true;
    while (load < MAX_LOAD && !behind.isEmpty()) {
      Watcher watcher = behind.iterator().next();
      remove(watcher);
      if (watcher.call().isBackedUp()) {
        proceedWhenDrained(watcher);
      } else {
        read(watcher);
      }
    }
    isStartingReads = false;
  }

  private void proceedWhenDrained(Watcher watcher) {
    watcher.call().whenDrained().thenRun(() -> watches.proceed(watcher));
  }

  private void read(Watcher watcher) {
    WatchFilter filter = watcher.filter();
    long from = watcher.next();
    Span span = watcher.span();
    boolean isShort = span != null && span.isShort();
    int added = isShort ? 1 : SCAN_LOAD;
    load += added;
    // Attribute the read to the node, not to the client. A read that waited for one client's share
    // of the pinned views would block the watches of all other clients.
    Collector<Page> result = new Collector<>("", watcher::isClosed);
    source
        .send(isShort, keys -> new Page(keys, from, span, each -> select(each, filter)), result)
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                retry(watcher);
              } else if (!watcher.isClosed()) {
                take(watcher, result.last(), result.memory());
              }
              load -= added;
              startReads();
            });
  }

  private void retry(Watcher watcher) {
    source.after(Watches.RETRY, () -> watches.proceed(watcher));
  }

  private static @Nullable LoadedChange select(Change change, WatchFilter filter) {
    LoadedChange.Need need = filter.need(change.version());
    return need == LoadedChange.Need.NOTHING ? null : new LoadedChange(change, need);
  }

  /**
   * @param reserved null for a small page
   */
  private void take(Watcher watcher, Page page, MemoryBudget.@Nullable Reservation reserved) {
    watches.observe(page.revision());
    WatchCall call = watcher.call();
    Events events = new Events();
    page.changes()
        .forEach(change -> events.add(requireNonNull(change.event(watcher.filter().need()))));
    if (!events.isEmpty() && !call.isBackedUp()) {
      watcher.advance(page.next());
      call.catchUp(watcher, events, page.next() - 1, reserved)
          .thenRun(() -> watches.proceed(watcher));
      share(watcher.filter(), events, page);
      return;
    }
    if (reserved != null) {
      reserved.release();
    }
    if (page.from() <= page.compacted()) {
      call.endCompacted(watcher, page.compacted());
    } else if (call.isBackedUp()) {
      proceedWhenDrained(watcher);
    } else if (page.isAtLargeRevision()) {
      call.sendLarge(watcher, source)
          .thenAccept(
              isSent -> {
                if (isSent) {
                  watcher.advance(page.from() + 1);
                  watches.proceed(watcher);
                } else {
                  retry(watcher);
                }
              });
    } else {
      watcher.advance(page.next());
      watches.proceed(watcher);
      share(watcher.filter(), events, page);
    }
  }

  /**
   * Shares the events that one watch has read with the other lagging watches that need them. After
   * a pause, all watches on a prefix lag at once, and they could not keep up with new changes if
   * each watch read the history separately.
   *
   * @param events all events of the page's revisions that match the filter
   */
  private void share(WatchFilter filter, Events events, Page page) {
    List<Watcher> alike =
        byFilter.getOrDefault(filter, Set.of()).stream()
            .filter(other -> other.next() >= page.from() && other.next() < page.next())
            .toList();
    alike.forEach(this::remove);
    for (Watcher other : alike) {
      if (other.isClosed()) {
        continue;
      }
      if (events.isEmpty()
          || other.call().offer(List.of(other), events, page.next() - 1).isEmpty()) {
        other.advance(page.next());
        watches.proceed(other);
      } else {
        add(other);
      }
    }
  }
}
