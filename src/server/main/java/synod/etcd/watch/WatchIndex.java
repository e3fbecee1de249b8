package synod.etcd.watch;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import synod.store.mvcc.Change;
import synod.store.mvcc.ChangeCursor;
import synod.store.mvcc.KeySpace;
import synod.store.mvcc.KeyVersion;

/**
 * The up-to-date watches, grouped by filter. Confined to the event loop, except that reader threads
 * may look up the groups for a change. Such a lookup may miss groups that are added concurrently.
 */
final class WatchIndex {
  private final Set<Watcher> all = new LinkedHashSet<>();
  private final Map<WatchFilter, WatchGroup> groups = new HashMap<>();

  /** The groups, indexed by the common prefix of their key range. */
  private final NavigableMap<byte[], List<WatchGroup>> byPrefix =
      new ConcurrentSkipListMap<>(Arrays::compareUnsigned);

  private long created;

  void add(Watcher watcher) {
    all.add(watcher);
    groups.computeIfAbsent(watcher.filter(), this::create).add(watcher);
  }

  private WatchGroup create(WatchFilter filter) {
    WatchGroup group = new WatchGroup(filter, created++);
    byPrefix.computeIfAbsent(filter.commonPrefix(), key -> new CopyOnWriteArrayList<>()).add(group);
    return group;
  }

  /** Returns false if the watch was not in the index. */
  boolean remove(Watcher watcher) {
    if (!all.remove(watcher)) {
      return false;
    }
    WatchGroup group = requireNonNull(groups.get(watcher.filter()));
    group.remove(watcher);
    if (group.isEmpty()) {
      groups.remove(watcher.filter());
      byte[] prefix = watcher.filter().commonPrefix();
      List<WatchGroup> alike = requireNonNull(byPrefix.get(prefix));
      alike.remove(group);
      if (alike.isEmpty()) {
        byPrefix.remove(prefix);
      }
    }
    return true;
  }

  /** Returns the groups that match the change that created the given version. Thread-safe. */
  List<WatchGroup> watching(KeyVersion version) {
    List<WatchGroup> found = new ArrayList<>(2);
    byte[] key = version.key();
    // Visit the entries that are prefixes of the key, longest first, and skip all other entries.
    Map.Entry<byte[], List<WatchGroup>> entry = byPrefix.floorEntry(key);
    while (entry != null) {
      int shared = Arrays.mismatch(entry.getKey(), key);
      if (shared >= 0 && shared < entry.getKey().length) {
        entry = byPrefix.floorEntry(Arrays.copyOf(key, shared));
        continue;
      }
      for (WatchGroup group : entry.getValue()) {
        if (group.filter().need(version) != LoadedChange.Need.NOTHING) {
          found.add(group);
        }
      }
      entry = byPrefix.lowerEntry(entry.getKey());
    }
    return found;
  }

  /** Decides which of the values of a change must be loaded for the watches. Thread-safe. */
  LoadedChange select(Change change) {
    LoadedChange.Need most = LoadedChange.Need.NOTHING;
    for (WatchGroup group : watching(change.version())) {
      if (group.filter().need().compareTo(most) > 0) {
        most = group.filter().need();
      }
    }
    return new LoadedChange(change, most);
  }

  /** Finds where each group's changes are in a revision. Thread-safe; may block on the disk. */
  Map<WatchGroup, Span> spans(KeySpace keys, long revision) {
    Map<WatchGroup, Span> spans = new LinkedHashMap<>();
    try (ChangeCursor cursor = keys.changes(revision, 0)) {
      for (Change change = cursor.next();
          change != null && change.version().modRevision() == revision;
          change = cursor.next()) {
        for (WatchGroup group : watching(change.version())) {
          spans.merge(group, Span.of(change.version()), Span::through);
        }
      }
    }
    return spans;
  }

  /** The number that the next group will get. */
  long nextNumber() {
    return created;
  }

  /** Returns the groups whose sequence number is at least the given number. */
  List<WatchGroup> createdSince(long number) {
    return groups.values().stream().filter(group -> group.number() >= number).toList();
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
}
