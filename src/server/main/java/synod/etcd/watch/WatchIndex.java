package synod.etcd.watch;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import synod.etcd.kv.Conversion;

/** The up-to-date watches, grouped by key and filter. Confined to the event loop. */
final class WatchIndex {
  private final Set<Watcher> all = new LinkedHashSet<>();
  private final Map<ByteString, Map<WatchFilter, WatchGroup>> ofKeys = new HashMap<>();
  private final Map<WatchFilter, WatchGroup> ofRanges = new LinkedHashMap<>();

  /** Number of watches that ask for previous versions. */
  private int wantPrevious;

  void add(Watcher watcher) {
    all.add(watcher);
    wantPrevious += watcher.filter().previous() ? 1 : 0;
    groups(watcher)
        .computeIfAbsent(watcher.filter(), first -> new WatchGroup(watcher))
        .add(watcher);
  }

  /** Returns false if the watch was not in the index. */
  boolean remove(Watcher watcher) {
    if (!all.remove(watcher)) {
      return false;
    }
    WatchFilter filter = watcher.filter();
    wantPrevious -= filter.previous() ? 1 : 0;
    Map<WatchFilter, WatchGroup> groups = groups(watcher);
    WatchGroup group = groups.get(filter);
    group.remove(watcher);
    if (group.isEmpty()) {
      groups.remove(filter);
    }
    if (groups.isEmpty() && groups != ofRanges) {
      ofKeys.remove(filter.key());
    }
    return true;
  }

  /** The map that holds, or will hold, the group of this watch. */
  private Map<WatchFilter, WatchGroup> groups(Watcher watcher) {
    return watcher.range().isOneKey()
        ? ofKeys.computeIfAbsent(watcher.filter().key(), key -> new LinkedHashMap<>(2))
        : ofRanges;
  }

  /** The groups whose range contains the key. */
  List<WatchGroup> watching(byte[] key) {
    List<WatchGroup> found =
        new ArrayList<>(ofKeys.getOrDefault(Conversion.shared(key), Map.of()).values());
    for (WatchGroup group : ofRanges.values()) {
      if (group.range().contains(key)) {
        found.add(group);
      }
    }
    return found;
  }

  List<Watcher> all() {
    return List.copyOf(all);
  }

  boolean containsAll(Collection<Watcher> watchers) {
    return all.containsAll(watchers);
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  boolean wantsPrevious() {
    return wantPrevious > 0;
  }
}
