package synod.store.mvcc;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Function;
import synod.model.internal.Selection;

/**
 * Finds the first keys of an order other than the key order, with a heapsort that can be suspended
 * after each key. Adding or placing one key takes a logarithmic number of comparisons. The order is
 * that of {@link Selection#comparator}.
 *
 * <p>Each key has a <em>rank</em> of one or more words, which are compared as unsigned numbers. The
 * rank of a value consists of its first bytes and a last byte with its length, or with one more
 * than the number of those bytes if the value is longer. Only longer values with equal ranks are
 * read again.
 *
 * <p>Invariant: the first {@link #heap} entries form a heap whose root is the last one in the
 * order, and the entries after them are in their final places.
 */
final class KeySort {
  private static final int MAX_WORDS = 16;

  private final Selection selection;
  private final Function<byte[], byte[]> valueOfKey;
  private final StepBudget stepBudget;
  private final int words;

  // One more entry than the capacity, for the key that is being added.
  private final byte[][] keys;
  private final long[] ranks;

  /** The positions in key order, which break ties without comparing keys. */
  private final int[] ordinals;

  private int added;
  private int heap;

  /**
   * @param capacity the number of keys to keep; positive
   */
  KeySort(
      Selection selection,
      int capacity,
      Function<byte[], byte[]> valueOfKey,
      StepBudget stepBudget) {
    this.selection = selection;
    this.valueOfKey = valueOfKey;
    this.stepBudget = stepBudget;
    words = words(selection, capacity, stepBudget);
    keys = new byte[capacity + 1][];
    ranks = new long[Math.multiplyExact(capacity + 1, words)];
    ordinals = new int[capacity + 1];
  }

  /** The memory of a sort. With one word per key, it is at most a fifth of the keys' index. */
  static long bytes(Selection selection, int capacity, StepBudget stepBudget) {
    return (capacity + 1L)
        * (2 * Integer.BYTES + Long.BYTES * words(selection, capacity, stepBudget));
  }

  /** Longer ranks save reads of values, so they may take up to half of the memory for sorts. */
  private static int words(Selection selection, int capacity, StepBudget stepBudget) {
    return selection.sortTarget() == Selection.SortTarget.VALUE
        ? (int)
            Math.max(1, Math.min(MAX_WORDS, stepBudget.sortBytes() / 2 / Long.BYTES / capacity - 1))
        : 1;
  }

  /** Adds a key, which must be greater than all earlier keys. */
  void add(KeyVersion version) {
    int at = heap;
    keys[at] = version.key();
    ordinals[at] = added++;
    switch (selection.sortTarget()) {
      case VERSION -> ranks[at] = version.version();
      case CREATE_REVISION -> ranks[at] = version.createRevision();
      case MOD_REVISION -> ranks[at] = version.modRevision();
      case VALUE -> rankValue(at, valueOfKey.apply(version.key()));
      case KEY -> throw new IllegalStateException("the index is already in key order");
    }
    if (heap < keys.length - 1) {
      heap++;
      for (; at > 0 && compare(at, (at - 1) / 2) > 0; at = (at - 1) / 2) {
        swap(at, (at - 1) / 2);
      }
    } else if (compare(at, 0) < 0) {
      swap(at, 0);
      sinkRoot();
    }
  }

  private void rankValue(int at, byte[] value) {
    byte[] rank = Arrays.copyOf(value, words * Long.BYTES);
    rank[rank.length - 1] = (byte) Math.min(value.length, rank.length);
    ByteBuffer.wrap(rank).asLongBuffer().get(ranks, at * words, words);
  }

  /** Sorts the keys once all have been added. Returns false if that needs another step. */
  boolean finish() {
    while (heap > 1 && !stepBudget.isStepOver()) {
      swap(0, --heap);
      sinkRoot();
    }
    return heap <= 1;
  }

  /** The number of keys that were kept. */
  int size() {
    return Math.min(added, keys.length - 1);
  }

  /** Returns the key at a position of the finished order. */
  byte[] key(int at) {
    return keys[at];
  }

  private void sinkRoot() {
    int at = 0;
    while (at < heap / 2) {
      int left = 2 * at + 1;
      int later = left + 1 < heap && compare(left + 1, left) > 0 ? left + 1 : left;
      if (compare(later, at) < 0) {
        return;
      }
      swap(at, later);
      at = later;
    }
  }

  private int compare(int a, int b) {
    stepBudget.spend(1);
    int end = (a + 1) * words;
    int order = Arrays.compareUnsigned(ranks, a * words, end, ranks, b * words, (b + 1) * words);
    if (order == 0
        && selection.sortTarget() == Selection.SortTarget.VALUE
        && (ranks[end - 1] & 0xff) == (long) words * Long.BYTES) {
      order = Arrays.compareUnsigned(valueOfKey.apply(keys[a]), valueOfKey.apply(keys[b]));
    }
    if (order == 0) {
      return Integer.compare(ordinals[a], ordinals[b]);
    }
    return selection.descending() ? -order : order;
  }

  private void swap(int a, int b) {
    byte[] key = keys[a];
    keys[a] = keys[b];
    keys[b] = key;
    int ordinal = ordinals[a];
    ordinals[a] = ordinals[b];
    ordinals[b] = ordinal;
    for (int word = 0; word < words; word++) {
      long rank = ranks[a * words + word];
      ranks[a * words + word] = ranks[b * words + word];
      ranks[b * words + word] = rank;
    }
  }
}
