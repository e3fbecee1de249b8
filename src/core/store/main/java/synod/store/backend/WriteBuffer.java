package synod.store.backend;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the changes for the next commit. Changes are collected in memory, at most one per key,
 * and staged in the store whenever they exceed a fixed size. A commit of any size therefore needs a
 * bounded amount of heap. Reads see all buffered changes.
 */
public final class WriteBuffer implements StoreReader {
  private static final int STEP_BYTES = 1024 * 1024;

  /** Approximate memory overhead of a change. */
  private static final int OVERHEAD_BYTES = 160;

  private static final byte[] NO_VALUE = {};

  private final OrderedStore store;

  /**
   * The changes in the order in which they were made. A large command makes them in key order
   * within each key space, which saves the store from sorting them.
   */
  private Map<Key, OrderedStore.Change> pending = new LinkedHashMap<>();

  private long pendingBytes;
  private long stagedBytes;

  /** Comparable, so that the map stays fast if a client chooses keys whose hash codes collide. */
  private static final class Key implements Comparable<Key> {
    private final byte[] bytes;

    Key(byte[] bytes) {
      this.bytes = bytes;
    }

    @Override
    public int compareTo(Key other) {
      return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Key that && Arrays.equals(bytes, that.bytes);
    }

    /** {@link Arrays#hashCode} would collide for most keys that end in consecutive numbers. */
    @Override
    public int hashCode() {
      return Long.hashCode(RecordHash.of(bytes, NO_VALUE));
    }
  }

  public WriteBuffer(OrderedStore store) {
    this.store = store;
  }

  /** The approximate size of all changes since the last commit. */
  public long bytes() {
    return stagedBytes + pendingBytes;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    OrderedStore.Change change = pending.get(new Key(key));
    return change == null ? store.get(key) : change.value();
  }

  @Override
  public Cursor scan(byte[] from, byte[] to) {
    stage();
    return store.scan(from, to);
  }

  /**
   * @param value must not be modified afterwards; null to delete the key
   */
  public void put(byte[] key, byte @Nullable [] value) {
    if (pendingBytes > STEP_BYTES) {
      stage();
    }
    pending.put(new Key(key), new OrderedStore.Change(key, value));
    pendingBytes += OVERHEAD_BYTES + key.length + (value == null ? 0 : value.length);
  }

  public void delete(byte[] key) {
    put(key, null);
  }

  private void stage() {
    if (!pending.isEmpty()) {
      store.stage(takePending());
    }
  }

  /** Commits all changes atomically. */
  public void commit() {
    store.commit(takePending());
    stagedBytes = 0;
  }

  private List<OrderedStore.Change> takePending() {
    List<OrderedStore.Change> taken = new ArrayList<>(pending.values());
    // A cleared map would keep its capacity, and every later commit would clear all its buckets.
    pending = new LinkedHashMap<>();
    stagedBytes += pendingBytes;
    pendingBytes = 0;
    return taken;
  }
}
