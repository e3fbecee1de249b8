package synod.etcd.watch;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * A group of up-to-date watches that have the same filter. Each change is matched and converted to
 * an event only once for the whole group. Confined to the event loop, but the filter may be read
 * from any thread.
 */
final class WatchGroup {
  private final WatchFilter filter;

  /** This group's sequence number: how many groups were created before it. */
  private final long number;

  private final Map<WatchCall, Set<Watcher>> ofCalls = new LinkedHashMap<>(2);

  WatchGroup(WatchFilter filter, long number) {
    this.filter = filter;
    this.number = number;
  }

  long number() {
    return number;
  }

  WatchFilter filter() {
    return filter;
  }

  void add(Watcher watcher) {
    ofCalls.computeIfAbsent(watcher.call(), first -> new LinkedHashSet<>(2)).add(watcher);
  }

  void remove(Watcher watcher) {
    Set<Watcher> ofCall = requireNonNull(ofCalls.get(watcher.call()));
    ofCall.remove(watcher);
    if (ofCall.isEmpty()) {
      ofCalls.remove(watcher.call());
    }
  }

  boolean isEmpty() {
    return ofCalls.isEmpty();
  }

  /** Runs the action for each call and its watches. The action may cancel any of the watches. */
  void forEachCall(BiConsumer<WatchCall, List<Watcher>> action) {
    for (WatchCall call : ofCalls.keySet().toArray(new WatchCall[0])) {
      Set<Watcher> ofCall = ofCalls.get(call);
      if (ofCall != null) {
        action.accept(call, new ArrayList<>(ofCall));
      }
    }
  }
}
