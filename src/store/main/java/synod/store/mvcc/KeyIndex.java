package synod.store.mvcc;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import synod.model.KeyRange;

/**
 * An immutable, ordered index of the latest version of every key. It is a copy-on-write B+ tree: an
 * update copies the path to the root and shares all other nodes. A deleted key remains as a
 * tombstone until it is compacted, because historical reads start from the latest version.
 *
 * <p>Each node records how many live keys it holds and when it last changed. Counting a range
 * therefore visits only the range's boundaries and the nodes that changed after the revision being
 * read. Scans skip whole subtrees of tombstones.
 *
 * <p>Invariants: all leaves have the same depth; only the root may be empty; {@code live} is the
 * number of versions below a node that are not tombstones; no version below a node is newer than
 * {@code newest}. Nodes are not merged when they shrink. Their arrays are exactly as long as
 * needed, so a sparse tree wastes little memory.
 */
final class KeyIndex {
  private static final int FANOUT = 32;

  static final KeyIndex EMPTY = new KeyIndex(new Object[0], new byte[0][], 0, 0);

  /** The node's items in key order: key versions in a leaf, or child nodes in an inner node. */
  private final Object[] items;

  /** The lowest key of each item, so that a search need not load the items. */
  private final byte[][] keys;

  private final int live;
  private final long newest;

  /**
   * The {@link Extremes} of all live keys below this node. Computed lazily when a comparison needs
   * them, so that writes are not slowed down. Races are harmless, because all threads compute
   * equal, immutable values.
   */
  private @Nullable Extremes extremes;

  private KeyIndex(Object[] items, byte[][] keys, int live, long newest) {
    this.items = items;
    this.keys = keys;
    this.live = live;
    this.newest = newest;
  }

  /** Builds an index from versions in key order, in linear time. */
  static KeyIndex of(List<?> sorted) {
    if (sorted.size() <= FANOUT) {
      return EMPTY.splice(0, 0, sorted.toArray());
    }
    List<KeyIndex> nodes = new ArrayList<>();
    for (int from = 0; from < sorted.size(); from += FANOUT) {
      nodes.add(of(sorted.subList(from, Math.min(from + FANOUT, sorted.size()))));
    }
    return of(nodes);
  }

  /** Returns the key's latest version, which may be a tombstone; null if there is none. */
  @Nullable KeyVersion get(byte[] key) {
    int at = floor(key);
    if (at < 0) {
      return null;
    }
    if (items[at] instanceof KeyIndex child) {
      return child.get(key);
    }
    return Arrays.equals(keys[at], key) ? (KeyVersion) items[at] : null;
  }

  /** Returns a copy of this index in which the given version is the latest version of its key. */
  KeyIndex put(KeyVersion version) {
    KeyIndex root = insert(version);
    return root.items.length > FANOUT ? EMPTY.splice(0, 0, root.halves()) : root;
  }

  /**
   * Returns a copy of this node with the version inserted. The copy may exceed the maximum size by
   * one item, in which case the caller splits it.
   */
  private KeyIndex insert(KeyVersion version) {
    int at = floor(version.key());
    int nearest = Math.max(at, 0);
    if (items.length > 0 && items[nearest] instanceof KeyIndex child) {
      KeyIndex changed = child.insert(version);
      return changed.items.length > FANOUT
          ? splice(nearest, 1, changed.halves())
          : splice(nearest, 1, changed);
    }
    return at >= 0 && Arrays.equals(keys[at], version.key())
        ? splice(at, 1, version)
        : splice(at + 1, 0, version);
  }

  private Object[] halves() {
    List<Object> all = Arrays.asList(items);
    int half = items.length / 2;
    return new Object[] {of(all.subList(0, half)), of(all.subList(half, items.length))};
  }

  /**
   * Returns an index in which each live version in {@code [from, to)} is replaced by a newer
   * version of the same key. A null bound means unbounded. The function is called in key order.
   * Each affected node is copied once, and all other nodes are shared.
   */
  KeyIndex replaceLive(
      byte @Nullable [] from, byte @Nullable [] to, UnaryOperator<KeyVersion> replacement) {
    int low = from == null ? 0 : Math.max(floor(from), 0);
    int high = to == null ? items.length - 1 : floor(to);
    Object[] nextItems = items;
    int nextLive = live;
    long nextNewest = newest;
    for (int i = low; i <= high; i++) {
      byte[] lower = i == low ? from : null;
      byte[] upper = i == high ? to : null;
      Object next = items[i];
      if (live(next) > 0 && next instanceof KeyIndex child) {
        next = child.replaceLive(lower, upper, replacement);
      } else if (live(next) > 0 && isWithin(next, lower, upper)) {
        next = replacement.apply((KeyVersion) next);
      }
      if (next != items[i]) {
        nextItems = nextItems == items ? items.clone() : nextItems;
        nextItems[i] = next;
        nextLive += live(next) - live(items[i]);
        nextNewest = Math.max(nextNewest, newest(next));
      }
    }
    return nextItems == items ? this : new KeyIndex(nextItems, keys, nextLive, nextNewest);
  }

  /** Returns a copy of this index without the given key, which must be present. */
  KeyIndex remove(byte[] key) {
    KeyIndex root = delete(key);
    while (root.items.length == 1 && root.items[0] instanceof KeyIndex only) {
      root = only;
    }
    return root;
  }

  private KeyIndex delete(byte[] key) {
    int at = floor(key);
    KeyIndex rest = items[at] instanceof KeyIndex child ? child.delete(key) : EMPTY;
    return rest.items.length == 0 ? splice(at, 1) : splice(at, 1, rest);
  }

  /** Copies this node, replacing {@code removed} items at an index. */
  private KeyIndex splice(int at, int removed, Object... added) {
    boolean keepsKeys = removed == 1 && added.length == 1 && key(added[0]) == keys[at];
    byte[][] nextKeys = keepsKeys ? keys : withGap(keys, at, removed, added.length);
    Object[] nextItems = withGap(items, at, removed, added.length);
    int nextLive = live - (removed == 0 ? 0 : live(items[at]));
    long nextNewest = newest;
    for (int i = 0; i < added.length; i++) {
      nextItems[at + i] = added[i];
      if (!keepsKeys) {
        nextKeys[at + i] = key(added[i]);
      }
      nextLive += live(added[i]);
      nextNewest = Math.max(nextNewest, newest(added[i]));
    }
    return new KeyIndex(nextItems, nextKeys, nextLive, nextNewest);
  }

  /** Copies an array, replacing {@code removed} elements with a gap for {@code added} elements. */
  private static <T> T[] withGap(T[] array, int at, int removed, int added) {
    T[] copy = Arrays.copyOf(array, array.length - removed + added);
    System.arraycopy(array, at + removed, copy, at + added, array.length - at - removed);
    return copy;
  }

  /** The number of keys that are not deleted. */
  int live() {
    return live;
  }

  /**
   * Counts the keys in {@code [from, to)} that existed at a given point in history. A null bound
   * means unbounded.
   *
   * @param completed the latest revision that was complete at that point
   * @param existed tests whether a key existed, given its latest version; used where the per-node
   *     counts do not apply
   */
  long count(
      byte @Nullable [] from, byte @Nullable [] to, long completed, Predicate<KeyVersion> existed) {
    if (from == null && to == null && newest <= completed) {
      return live;
    }
    int low = from == null ? 0 : Math.max(floor(from), 0);
    int high = to == null ? items.length - 1 : floor(to);
    long count = 0;
    for (int i = low; i <= high; i++) {
      byte[] lower = i == low ? from : null;
      byte[] upper = i == high ? to : null;
      if (items[i] instanceof KeyIndex child) {
        count += child.count(lower, upper, completed, existed);
      } else if (isWithin(items[i], lower, upper) && existed.test((KeyVersion) items[i])) {
        count++;
      }
    }
    return count;
  }

  /**
   * Returns the {@link Extremes} of the live keys in {@code [from, to)}. A null bound means
   * unbounded. Visits only the boundaries of the range and the nodes that have no cached result
   * from an earlier call.
   */
  Extremes extremes(byte @Nullable [] from, byte @Nullable [] to) {
    boolean isWhole = from == null && to == null;
    Extremes known = isWhole ? extremes : null;
    if (known != null) {
      return known;
    }
    int low = from == null ? 0 : Math.max(floor(from), 0);
    int high = to == null ? items.length - 1 : floor(to);
    Extremes found = Extremes.NONE;
    for (int i = low; i <= high; i++) {
      byte[] lower = i == low ? from : null;
      byte[] upper = i == high ? to : null;
      if (items[i] instanceof KeyIndex child) {
        found = found.union(child.extremes(lower, upper));
      } else if (live(items[i]) > 0 && isWithin(items[i], lower, upper)) {
        found = found.union(Extremes.of((KeyVersion) items[i]));
      }
    }
    if (isWhole) {
      extremes = found;
    }
    return found;
  }

  /**
   * Visits the latest versions of the keys in {@code [from, to)} in order, until the visitor
   * returns false. A null bound means unbounded.
   *
   * @param completed tombstones up to this revision are skipped
   * @return false if the visitor ended the scan
   */
  boolean visit(
      byte @Nullable [] from,
      byte @Nullable [] to,
      boolean descending,
      long completed,
      Predicate<KeyVersion> visitor) {
    int low = from == null ? 0 : Math.max(floor(from), 0);
    int high = to == null ? items.length - 1 : floor(to);
    for (int step = 0; step <= high - low; step++) {
      int i = descending ? high - step : low + step;
      if (live(items[i]) == 0 && newest(items[i]) <= completed) {
        continue;
      }
      byte[] lower = i == low ? from : null;
      byte[] upper = i == high ? to : null;
      boolean continues =
          items[i] instanceof KeyIndex child
              ? child.visit(lower, upper, descending, completed, visitor)
              : !isWithin(items[i], lower, upper) || visitor.test((KeyVersion) items[i]);
      if (!continues) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns the exclusive upper bound of a range, in the form that {@link #visit} and {@link
   * #count} expect.
   */
  static byte @Nullable [] end(KeyRange range) {
    return range.isOneKey() ? successor(range.key()) : range.isOpen() ? null : range.end();
  }

  /** Returns the smallest key that is greater than the given key. */
  static byte[] successor(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }

  /** The index of the last item that starts at or before a key; -1 if there is none. */
  private int floor(byte[] key) {
    int low = 0;
    int high = items.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (Arrays.compareUnsigned(keys[middle], key) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }

  private static boolean isWithin(Object item, byte @Nullable [] from, byte @Nullable [] to) {
    return (from == null || Arrays.compareUnsigned(key(item), from) >= 0)
        && (to == null || Arrays.compareUnsigned(key(item), to) < 0);
  }

  private static byte[] key(Object item) {
    return item instanceof KeyIndex node ? node.keys[0] : ((KeyVersion) item).key();
  }

  private static int live(Object item) {
    return item instanceof KeyIndex node ? node.live : ((KeyVersion) item).isDeleted() ? 0 : 1;
  }

  private static long newest(Object item) {
    return item instanceof KeyIndex node ? node.newest : ((KeyVersion) item).modRevision();
  }
}
