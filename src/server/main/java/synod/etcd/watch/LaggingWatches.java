package synod.etcd.watch;

import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import synod.model.KeyRange;
import synod.model.KvLimits;
import synod.model.Query;
import synod.model.RequestLimits;
import synod.server.MemoryBudget;

/**
 * Brings lagging watches up to date. They take turns reading one page of the history, and share the
 * result with lagging watches that have the same filter. These reads use the memory budget for
 * large responses. Confined to the event loop.
 */
final class LaggingWatches {
  /** Memory for a page of changes with their previous versions, and for the resulting response. */
  private static final long PAGE_MEMORY = 4 * RequestLimits.DEFAULT_BYTES;

  /** Maximum number of concurrent catch-up reads. Other large responses need memory too. */
  private static final int MAX_CATCHING_UP = 2;

  private final Watches watches;
  private final ChangeSource source;
  private final MemoryBudget memory;

  /** Lagging watches that wait for their turn to read one page of the history. */
  private final Set<Watcher> behind = new LinkedHashSet<>();

  private int catchingUp;

  LaggingWatches(Watches watches, ChangeSource source, MemoryBudget memory) {
    this.watches = watches;
    this.source = source;
    this.memory = memory;
  }

  void remove(Watcher watcher) {
    behind.remove(watcher);
  }

  void add(Watcher watcher) {
    behind.add(watcher);
    readForNext();
  }

  private void readForNext() {
    while (catchingUp < MAX_CATCHING_UP && !behind.isEmpty()) {
      Watcher watcher = behind.iterator().next();
      behind.remove(watcher);
      if (watcher.call().isBackedUp()) {
        watcher.call().whenDrained().thenRun(() -> watches.proceed(watcher));
      } else if (!watcher.isClosed()) {
        catchingUp++;
        memory.reserve(PAGE_MEMORY).thenAccept(reserved -> readFor(watcher, reserved));
      }
    }
  }

  private void readFor(Watcher watcher, MemoryBudget.Reservation reserved) {
    source
        .read(
            new Query.ListChanges(
                commonPrefix(watcher.range()),
                watcher.next(),
                KvLimits.MAX_LIST_LIMIT,
                watcher.filter().previous()))
        .whenComplete(
            (page, failure) -> {
              catchingUp--;
              if (failure != null) {
                reserved.release();
                source.after(Watches.RETRY, () -> watches.proceed(watcher));
              } else if (watcher.isClosed()) {
                reserved.release();
              } else {
                take(watcher, page, reserved);
              }
              readForNext();
            });
  }

  private void take(Watcher watcher, Query.ChangesAnswer page, MemoryBudget.Reservation reserved) {
    watches.observe(page);
    if (watcher.next() <= page.compacted()) {
      reserved.release();
      watcher.call().endCompacted(watcher, page.compacted());
      return;
    }
    Events events = new Events();
    for (int i = 0; i < page.changes().size(); i++) {
      Events.Change change = Events.Change.of(page, i);
      if (watcher.range().contains(change.key())
          && change.revision() >= watcher.next()
          && watcher.filter().wants(change.type())) {
        events.add(change, watcher.filter());
      }
    }
    long from = watcher.next();
    watcher.advance(page.next());
    if (events.isEmpty()) {
      reserved.release();
      watches.proceed(watcher);
    } else {
      reserved.resize(2 * events.bytes());
      watcher
          .call()
          .catchUp(watcher, events, page.next() - 1, reserved)
          .thenRun(() -> watches.proceed(watcher));
    }
    share(watcher.filter(), events, from, page.next());
  }

  /**
   * Passes the events that one watch has read to the lagging watches that need the same events.
   * After a pause, all watches of a prefix lag, and if each read separately they would catch up
   * more slowly than new changes arrive.
   *
   * @param events all events that match the filter, from revision {@code from} (inclusive) to
   *     {@code to} (exclusive)
   */
  private void share(WatchFilter filter, Events events, long from, long to) {
    Predicate<Watcher> needsThem =
        other -> other.next() >= from && other.next() < to && other.filter().equals(filter);
    List<Watcher> alike = behind.stream().filter(needsThem).toList();
    behind.removeIf(needsThem);
    for (Watcher other : alike) {
      if (other.isClosed()) {
        continue;
      }
      if (events.isEmpty() || other.call().offer(List.of(other), events, to - 1).isEmpty()) {
        other.advance(to);
        watches.proceed(other);
      } else {
        behind.add(other);
      }
    }
  }

  /** The longest prefix shared by all keys in the range. */
  private static byte[] commonPrefix(KeyRange range) {
    byte[] key = range.key();
    if (range.isOneKey()) {
      return key;
    }
    if (range.isOpen()) {
      return Watches.ALL_KEYS;
    }
    int length = Arrays.mismatch(key, range.end());
    return length < 0 ? key : Arrays.copyOf(key, length);
  }
}
