package synod.store.mvcc;

import java.util.Arrays;
import java.util.function.IntConsumer;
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
 * <p>A leaf holds each version in its stored encoding, which takes half the memory of a {@link
 * KeyVersion}, and decodes it when it is read.
 *
 * <p>Invariants: all leaves have the same depth; only the root may be empty; {@code live} is the
 * number of versions below a node that are not tombstones; no version below a node is newer than
 * {@code newest}. Each node is at least half full, except for the last node of each level, so the
 * heap per key does not depend on how many keys were removed. The arrays of a node are exactly as
 * long as needed.
 */
final class KeyIndex {
  private static final int FANOUT = 32;

  static final KeyIndex EMPTY = new KeyIndex(new Object[0], new byte[0][], 0, 0);

  /** The node's items in key order: encoded versions in a leaf, or child nodes in an inner node. */
  private final Object[] items;

  /** The lowest key of each item, so that a search need not load the items. */
  private final byte[][] keys;

  private final int live;
  private final long newest;

  /**
   * The {@link KeyMetadataBounds} of all live keys below this node. Computed lazily when a
   * comparison needs them, so that writes are not slowed down. Races are harmless, because all
   * threads compute equal, immutable values.
   */
  private @Nullable KeyMetadataBounds bounds;

  private KeyIndex(Object[] items, byte[][] keys, int live, long newest) {
    this.items = items;
    this.keys = keys;
    this.live = live;
    this.newest = newest;
  }

  /** Builds an index in linear time, and needs no memory beyond the index itself. */
  static final class Builder {
    private final Object[] items = new Object[FANOUT];
    private final byte[][] keys = new byte[FANOUT][];
    private int size;

    /** Collects the full nodes of this level; null until there is one. */
    private @Nullable Builder above;

    /** Adds an encoded version. Its key must be greater than all earlier keys. */
    void add(byte[] key, byte[] version) {
      append(key, version);
    }

    private void append(byte[] key, Object item) {
      if (size == FANOUT) {
        above = above == null ? new Builder() : above;
        above.append(keys[0], node(items, keys, 0, size));
        size = 0;
      }
      keys[size] = key;
      items[size++] = item;
    }

    /** Returns the index. May be called only once. */
    KeyIndex build() {
      KeyIndex last = node(items, keys, 0, size);
      if (above == null) {
        return last;
      }
      above.append(keys[0], last);
      return above.build();
    }
  }

  /** Creates a node with the items in {@code [from, to)}. */
  private static KeyIndex node(Object[] items, byte[][] keys, int from, int to) {
    int live = 0;
    long newest = 0;
    for (int i = from; i < to; i++) {
      Object item = decoded(keys[i], items[i]);
      live += live(item);
      newest = Math.max(newest, newest(item));
    }
    return new KeyIndex(
        Arrays.copyOfRange(items, from, to), Arrays.copyOfRange(keys, from, to), live, newest);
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
    return Arrays.equals(keys[at], key) ? version(at) : null;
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
    int half = items.length / 2;
    return new Object[] {node(items, keys, 0, half), node(items, keys, half, items.length)};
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
      Object old = item(i);
      Object next = old;
      if (live(next) > 0 && next instanceof KeyIndex child) {
        next = child.replaceLive(lower, upper, replacement);
      } else if (live(next) > 0 && isWithin(i, lower, upper)) {
        next = replacement.apply((KeyVersion) next);
      }
      if (next != old) {
        nextItems = nextItems == items ? items.clone() : nextItems;
        nextItems[i] = encoded(next);
        nextLive += live(next) - live(old);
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
    if (rest.items.length == 0) {
      return splice(at, 1);
    }
    KeyIndex changed = splice(at, 1, rest);
    return rest.items.length < FANOUT / 2 && items.length > 1
        ? changed.merge(Math.max(at - 1, 0))
        : changed;
  }

  /**
   * Copies this node, joining a child with the next child, or evening them out if they are too
   * large for one node.
   */
  private KeyIndex merge(int at) {
    KeyIndex left = (KeyIndex) items[at];
    KeyIndex right = (KeyIndex) items[at + 1];
    KeyIndex both =
        new KeyIndex(
            concat(left.items, right.items),
            concat(left.keys, right.keys),
            left.live + right.live,
            Math.max(left.newest, right.newest));
    KeyIndex rest = splice(at + 1, 1);
    return both.items.length > FANOUT
        ? rest.splice(at, 1, both.halves())
        : rest.splice(at, 1, both);
  }

  private static <T> T[] concat(T[] first, T[] second) {
    T[] both = Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, both, first.length, second.length);
    return both;
  }

  /** Copies this node, replacing {@code removed} items at an index with nodes or versions. */
  private KeyIndex splice(int at, int removed, Object... added) {
    boolean keepsKeys = removed == 1 && added.length == 1 && key(added[0]) == keys[at];
    byte[][] nextKeys = keepsKeys ? keys : withGap(keys, at, removed, added.length);
    Object[] nextItems = withGap(items, at, removed, added.length);
    int nextLive = live - (removed == 0 ? 0 : live(item(at)));
    long nextNewest = newest;
    for (int i = 0; i < added.length; i++) {
      nextItems[at + i] = encoded(added[i]);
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
   * @param counted receives the numbers of keys in the subtrees that have not changed since then
   * @param visitor receives the latest version of every other key, and returns false to stop
   * @return false if the visitor stopped; all keys up to its last key have been reported then
   */
  boolean count(
      byte @Nullable [] from,
      byte @Nullable [] to,
      long completed,
      IntConsumer counted,
      Predicate<KeyVersion> visitor) {
    if (from == null && to == null && newest <= completed) {
      counted.accept(live);
      return true;
    }
    int low = from == null ? 0 : Math.max(floor(from), 0);
    int high = to == null ? items.length - 1 : floor(to);
    for (int i = low; i <= high; i++) {
      byte[] lower = i == low ? from : null;
      byte[] upper = i == high ? to : null;
      boolean continues =
          items[i] instanceof KeyIndex child
              ? child.count(lower, upper, completed, counted, visitor)
              : !isWithin(i, lower, upper) || visitor.test(version(i));
      if (!continues) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns the {@link KeyMetadataBounds} of the live keys in {@code [from, to)}. A null bound
   * means unbounded. Visits only the boundaries of the range and the nodes that have no cached
   * result from an earlier call.
   */
  KeyMetadataBounds bounds(byte @Nullable [] from, byte @Nullable [] to) {
    boolean isWhole = from == null && to == null;
    KeyMetadataBounds known = isWhole ? bounds : null;
    if (known != null) {
      return known;
    }
    int low = from == null ? 0 : Math.max(floor(from), 0);
    int high = to == null ? items.length - 1 : floor(to);
    KeyMetadataBounds found = KeyMetadataBounds.NONE;
    for (int i = low; i <= high; i++) {
      byte[] lower = i == low ? from : null;
      byte[] upper = i == high ? to : null;
      if (items[i] instanceof KeyIndex child) {
        found = found.union(child.bounds(lower, upper));
      } else if (isWithin(i, lower, upper)) {
        KeyVersion version = version(i);
        found = version.isDeleted() ? found : found.union(KeyMetadataBounds.of(version));
      }
    }
    if (isWhole) {
      bounds = found;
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
      Object item = item(i);
      if (live(item) == 0 && newest(item) <= completed) {
        continue;
      }
      byte[] lower = i == low ? from : null;
      byte[] upper = i == high ? to : null;
      boolean continues =
          item instanceof KeyIndex child
              ? child.visit(lower, upper, descending, completed, visitor)
              : !isWithin(i, lower, upper) || visitor.test((KeyVersion) item);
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

  private boolean isWithin(int at, byte @Nullable [] from, byte @Nullable [] to) {
    return (from == null || Arrays.compareUnsigned(keys[at], from) >= 0)
        && (to == null || Arrays.compareUnsigned(keys[at], to) < 0);
  }

  private KeyVersion version(int at) {
    return (KeyVersion) item(at);
  }

  /** Returns a child node or a version. */
  private Object item(int at) {
    return decoded(keys[at], items[at]);
  }

  private static Object decoded(byte[] key, Object item) {
    return item instanceof byte[] version ? KeyVersion.decode(key, version) : item;
  }

  private static Object encoded(Object item) {
    return item instanceof KeyVersion version ? version.encode() : item;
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
