package synod.api.etcd.watch;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.model.KeyRange;

/**
 * A group of up-to-date watches that have the same filter. Each change is matched and converted to
 * an event only once for the whole group. Confined to the event loop, but the filter and its bounds
 * may be read from any thread.
 */
final class WatchGroup {
  private static final Comparator<Watcher> BY_ID = Comparator.comparingLong(Watcher::id);

  private final WatchFilter filter;
  private final byte @Nullable [] end;

  /** This group's sequence number: how many groups were created before it. */
  private final long number;

  /** These collections shrink, because only the current watches count against the budget. */
  private final Map<ServerWatchStream, Set<Watcher>> ofCalls = new ShrinkingMap<>();

  WatchGroup(WatchFilter filter, long number) {
    this.filter = filter;
    this.number = number;
    KeyRange range = filter.range();
    if (range.isOneKey()) {
      end = Arrays.copyOf(range.key(), range.key().length + 1);
    } else {
      end = range.isOpen() ? null : range.end();
    }
  }

  /** The first key of the range. */
  byte[] start() {
    return filter.range().key();
  }

  /** The exclusive end of the range; null if it has none. */
  byte @Nullable [] end() {
    return end;
  }

  long number() {
    return number;
  }

  WatchFilter filter() {
    return filter;
  }

  void add(Watcher watcher) {
    watcher.share(filter);
    ofCalls.computeIfAbsent(watcher.stream(), first -> new TreeSet<>(BY_ID)).add(watcher);
  }

  void remove(Watcher watcher) {
    Set<Watcher> ofCall = requireNonNull(ofCalls.get(watcher.stream()));
    ofCall.remove(watcher);
    if (ofCall.isEmpty()) {
      ofCalls.remove(watcher.stream());
    }
  }

  boolean isEmpty() {
    return ofCalls.isEmpty();
  }

  /** Returns a copy of the calls that have watches in this group. */
  List<ServerWatchStream> streams() {
    return new ArrayList<>(ofCalls.keySet());
  }

  /** Returns a copy of a call's watches in this group. */
  List<Watcher> watchers(ServerWatchStream stream) {
    return new ArrayList<>(ofCalls.getOrDefault(stream, Set.of()));
  }
}
