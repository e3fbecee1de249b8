package synod.store.backend;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import synod.model.KeyRange;
import synod.store.backend.OrderedStore.Change;

/**
 * The uncommitted changes on top of a store, at most one per key. Reads see the state with these
 * changes.
 */
public final class Changes {
  /** Approximate memory overhead of a change. */
  private static final int OVERHEAD_BYTES = 64;

  private final OrderedStore store;
  private final Map<Key, Change> pending = new HashMap<>();
  private long bytes;

  public Changes(OrderedStore store) {
    this.store = store;
  }

  /** A key with its hash, which is needed more than once. */
  public static final class Key {
    private final byte[] bytes;
    private final int hash;

    public Key(byte[] bytes) {
      this.bytes = bytes;
      this.hash = Arrays.hashCode(bytes);
    }

    int length() {
      return bytes.length;
    }

    /** Whether it is in {@code [from, to)}. */
    boolean isWithin(byte[] from, byte[] to) {
      return Arrays.compareUnsigned(bytes, from) >= 0 && Arrays.compareUnsigned(bytes, to) < 0;
    }

    boolean isWithin(KeyRange range) {
      return range.contains(bytes);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Key key && hash == key.hash && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }

  /** Approximate memory that the changes take. */
  public long bytes() {
    return bytes;
  }

  /** The value as it will be after the commit, or null. Nobody may write to it. */
  byte[] get(byte[] key) {
    Change change = pending.isEmpty() ? null : pending.get(new Key(key));
    return change == null ? store.get(key) : change.value();
  }

  /**
   * The keys in {@code [from, to)} as they will be after the commit; to be closed by the caller.
   * Later changes don't show in it.
   */
  OrderedStore.Cursor scan(byte[] from, byte[] to) {
    List<Change> within = new ArrayList<>();
    for (Change change : pending.values()) {
      if (Arrays.compareUnsigned(change.key(), from) >= 0
          && Arrays.compareUnsigned(change.key(), to) < 0) {
        within.add(change);
      }
    }
    OrderedStore.Cursor stored = store.scan(from, to);
    return within.isEmpty() ? stored : new MergedCursor(sorted(within), stored);
  }

  /**
   * @param value kept as it is: nobody may write to it
   */
  public void put(byte[] key, byte[] value) {
    add(new Change(key, value));
  }

  public void delete(byte[] key) {
    add(new Change(key, null));
  }

  /** Deletes a key that is only ever put once. */
  void deletePutOnce(byte[] key) {
    add(new Change(key, null));
  }

  private void add(Change change) {
    Change old = pending.put(new Key(change.key()), change);
    bytes += size(change) - (old == null ? 0 : size(old));
  }

  private static long size(Change change) {
    return OVERHEAD_BYTES
        + change.key().length
        + (change.value() == null ? 0 : change.value().length);
  }

  /** Commits the changes atomically; there are none afterwards. */
  public void commit() {
    store.commit(new ArrayList<>(pending.values()));
    pending.clear();
    bytes = 0;
  }

  private static List<Change> sorted(List<Change> changes) {
    changes.sort(Comparator.comparing(Change::key, Arrays::compareUnsigned));
    return changes;
  }
}
