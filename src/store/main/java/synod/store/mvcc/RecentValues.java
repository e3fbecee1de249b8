package synod.store.mvcc;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A cache of small values that were recently written or read, shared by all views of one state
 * machine. The least recently used values are evicted first. Thread-safe, and never waits for the
 * disk while it holds its lock.
 *
 * <p>Invariant: a value is cached under the change that stored it, not under its key. A change
 * never gets another value, so a cached value cannot be stale. The arrays are copied on the way in
 * and out, so no caller can modify them.
 */
public final class RecentValues {
  /** The size of the largest value that is cached. */
  static final int MAX_VALUE_BYTES = 8 << 10;

  /** The estimated heap size of an entry, without its value. */
  private static final int ENTRY_BYTES = 96;

  /** Stands for a value that will be cached when it is next read from the disk. */
  private static final byte[] WANTED = {};

  private record Id(long revision, int position) {
    Id(KeyVersion version) {
      this(version.valueRevision(), version.valuePosition());
    }
  }

  private final Map<Id, byte[]> values = new LinkedHashMap<>(16, 0.75f, true);
  private long freeBytes;

  /**
   * @param maxBytes the heap that the cache may use
   */
  public RecentValues(long maxBytes) {
    freeBytes = maxBytes;
  }

  /** Returns a version's value, and loads it if it is not cached. */
  byte[] get(KeyVersion version, Supplier<byte[]> load) {
    byte[] cached = cached(version);
    if (cached != null && cached != WANTED) {
      return cached.clone();
    }
    byte[] loaded = load.get();
    if (cached != null) {
      put(version, loaded);
    }
    return loaded;
  }

  private synchronized byte @Nullable [] cached(KeyVersion version) {
    return values.get(new Id(version));
  }

  /**
   * Makes the next load of a value fill the cache. Other loads do not, so that a scan of a large
   * range evicts nothing.
   */
  synchronized void want(KeyVersion version) {
    if (version.valueBytes() <= MAX_VALUE_BYTES && cached(version) == null) {
      add(version, WANTED);
    }
  }

  synchronized void put(KeyVersion version, byte[] value) {
    if (value.length <= MAX_VALUE_BYTES) {
      add(version, value.clone());
    }
  }

  synchronized void remove(KeyVersion version) {
    freeBytes += size(values.remove(new Id(version)));
  }

  private void add(KeyVersion version, byte[] value) {
    freeBytes += size(values.put(new Id(version), value)) - size(value);
    for (Iterator<byte[]> oldest = values.values().iterator(); freeBytes < 0; oldest.remove()) {
      freeBytes += size(oldest.next());
    }
  }

  private static long size(byte @Nullable [] value) {
    return value == null ? 0 : ENTRY_BYTES + value.length;
  }
}
