package synod.api.etcd.watch;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;
import synod.store.mvcc.Change;

/**
 * An immutable interval tree of watch groups: an AVL tree, ordered by filter and therefore by first
 * key, in which each node knows how far the ranges below it reach. Updates and lookups take
 * logarithmic time, however the ranges overlap. Any thread may search a tree, and a search may be
 * interrupted by updates.
 */
final class WatchIndex {
  /** An exclusive end that no key precedes. A null end exceeds all keys. */
  private static final byte[] NO_KEYS = {};

  static final WatchIndex EMPTY = new WatchIndex(null);

  private final @Nullable Node root;

  /**
   * @param end the greatest end of the ranges in this subtree
   * @param endOfPrevious the same, for the groups that need previous values
   */
  private record Node(
      WatchGroup group,
      @Nullable Node left,
      @Nullable Node right,
      int height,
      byte @Nullable [] end,
      byte @Nullable [] endOfPrevious) {}

  private WatchIndex(@Nullable Node root) {
    this.root = root;
  }

  boolean isEmpty() {
    return root == null;
  }

  /** Returns the group with the given filter, or null if there is none. */
  @Nullable WatchGroup get(WatchFilter filter) {
    Node node = root;
    while (node != null) {
      int order = filter.compareTo(node.group.filter());
      if (order == 0) {
        return node.group;
      }
      node = order < 0 ? node.left : node.right;
    }
    return null;
  }

  /** Adds a group whose filter is not in the index. */
  WatchIndex with(WatchGroup group) {
    return new WatchIndex(insert(root, group));
  }

  /** Removes a group that is in the index. */
  WatchIndex without(WatchGroup group) {
    return new WatchIndex(remove(requireNonNull(root), group));
  }

  // Searches

  /** Decides which values of a change must be loaded for the groups whose range has its key. */
  LoadedChange select(Change change) {
    byte[] key = change.version().key();
    boolean isWatched = false;
    Node node = root;
    while (node != null && precedes(key, node.end)) {
      if (Arrays.compareUnsigned(key, node.group.start()) < 0) {
        node = node.left;
        continue;
      }
      // This range and all ranges to its left start at or before the key.
      if (precedes(key, endOfPrevious(node.group)) || precedes(key, endOfPrevious(node.left))) {
        return new LoadedChange(change, LoadedChange.Need.PREVIOUS);
      }
      isWatched |= precedes(key, node.group.end()) || precedes(key, end(node.left));
      node = node.right;
    }
    return new LoadedChange(
        change, isWatched ? LoadedChange.Need.VALUE : LoadedChange.Need.NOTHING);
  }

  /**
   * Returns each group whose range contains one of the changed keys, once. The result also has a
   * logarithmic number of other groups per key, so that no step of the iteration takes long.
   */
  Iterable<WatchGroup> candidates(SortedChanges changes) {
    return () -> new Walk(root, changes);
  }

  Iterable<WatchGroup> all() {
    return () -> new Walk(root, null);
  }

  private static final class Walk implements Iterator<WatchGroup> {
    /** Null to visit all groups. */
    private final @Nullable SortedChanges changes;

    private final Deque<Subtree> pending = new ArrayDeque<>(4);

    /**
     * @param firstKey the changed keys before this index precede all ranges of the subtree
     */
    private record Subtree(Node node, int firstKey) {}

    Walk(@Nullable Node root, @Nullable SortedChanges changes) {
      this.changes = changes;
      push(root, 0);
    }

    private void push(@Nullable Node node, int firstKey) {
      if (node != null
          && (changes == null
              || (firstKey < changes.size() && precedes(changes.key(firstKey), node.end)))) {
        pending.push(new Subtree(node, firstKey));
      }
    }

    @Override
    public boolean hasNext() {
      return !pending.isEmpty();
    }

    @Override
    public WatchGroup next() {
      Subtree next = pending.poll();
      if (next == null) {
        throw new NoSuchElementException();
      }
      WatchGroup group = next.node.group;
      push(next.node.right, changes == null ? 0 : changes.indexOf(group.start()));
      push(next.node.left, next.firstKey);
      return group;
    }
  }

  // Updates

  private static Node insert(@Nullable Node node, WatchGroup group) {
    if (node == null) {
      return node(group, null, null);
    }
    return group.filter().compareTo(node.group.filter()) < 0
        ? balanced(node.group, insert(node.left, group), node.right)
        : balanced(node.group, node.left, insert(node.right, group));
  }

  private static @Nullable Node remove(Node node, WatchGroup group) {
    int order = group.filter().compareTo(node.group.filter());
    if (order < 0) {
      return balanced(node.group, remove(requireNonNull(node.left), group), node.right);
    } else if (order > 0) {
      return balanced(node.group, node.left, remove(requireNonNull(node.right), group));
    } else if (node.right == null) {
      return node.left;
    }
    Node successor = node.right;
    while (successor.left != null) {
      successor = successor.left;
    }
    return balanced(successor.group, node.left, remove(node.right, successor.group));
  }

  /** Joins two balanced trees whose heights differ by at most two. */
  private static Node balanced(WatchGroup group, @Nullable Node left, @Nullable Node right) {
    if (left != null && left.height > height(right) + 1) {
      Node inner = left.right;
      return inner == null || inner.height <= height(left.left)
          ? node(left.group, left.left, node(group, inner, right))
          : node(
              inner.group,
              node(left.group, left.left, inner.left),
              node(group, inner.right, right));
    }
    if (right != null && right.height > height(left) + 1) {
      Node inner = right.left;
      return inner == null || inner.height <= height(right.right)
          ? node(right.group, node(group, left, inner), right.right)
          : node(
              inner.group,
              node(group, left, inner.left),
              node(right.group, inner.right, right.right));
    }
    return node(group, left, right);
  }

  private static Node node(WatchGroup group, @Nullable Node left, @Nullable Node right) {
    return new Node(
        group,
        left,
        right,
        1 + Math.max(height(left), height(right)),
        greater(group.end(), greater(end(left), end(right))),
        greater(endOfPrevious(group), greater(endOfPrevious(left), endOfPrevious(right))));
  }

  private static int height(@Nullable Node node) {
    return node == null ? 0 : node.height;
  }

  private static byte @Nullable [] end(@Nullable Node node) {
    return node == null ? NO_KEYS : node.end;
  }

  private static byte @Nullable [] endOfPrevious(@Nullable Node node) {
    return node == null ? NO_KEYS : node.endOfPrevious;
  }

  private static byte @Nullable [] endOfPrevious(WatchGroup group) {
    return group.filter().previous() ? group.end() : NO_KEYS;
  }

  private static byte @Nullable [] greater(byte @Nullable [] end, byte @Nullable [] other) {
    return end != null && precedes(end, other) ? other : end;
  }

  private static boolean precedes(byte[] key, byte @Nullable [] end) {
    return end == null || Arrays.compareUnsigned(key, end) < 0;
  }
}
