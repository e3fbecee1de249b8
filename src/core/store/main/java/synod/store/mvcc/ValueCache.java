package synod.store.mvcc;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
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
 *
 * <p>While clients read the past, as the later pages of a list do, the cache also remembers what
 * the latest puts have overwritten. These versions take at most a quarter of the cache, and give
 * way to current values.
 *
 * <p>A value is stored in blocks of equal size, followed by an array with its remainder. The blocks
 * are reused, because cached values reach the old generation, where an evicted value would occupy
 * the heap until the next marking cycle.
 */
public final class ValueCache {
  /** The size of the largest value that is cached. */
  static final int MAX_VALUE_BYTES = 8 << 10;

  /** The estimated heap size of an entry, without its value. */
  private static final int ENTRY_BYTES = 88;

  /** The estimated heap size of an overwritten version, without its encoding and its value. */
  private static final int OVERWRITTEN_BYTES = 136;

  /** The heap size of an array's header and of the reference to the array. */
  private static final int ARRAY_BYTES = 20;

  /** The number of overwritten versions that are remembered after each read of the past. */
  private static final int REMEMBERED_PER_READ = 100_000;

  private static final int BLOCK_BYTES = 512;
  private static final int MAX_SPARE_BLOCKS = 512;

  /** Stands for a value that will be cached when it is next read from the disk. */
  private static final byte[][] WANTED = {};

  /**
   * A version that a put has replaced.
   *
   * @param version its encoding, which is never modified
   * @param value identifies its value; null if the put has kept that value
   * @param bytes the heap that it takes, including its value if that was cached
   */
  private record Overwritten(byte[] version, @Nullable ChangeId value, int bytes) {}

  /** The overwritten versions, oldest first, by the change that has replaced them. */
  private final SequencedMap<ChangeId, Overwritten> overwritten = new LinkedHashMap<>();

  private long freeOverwrittenBytes;

  /** Remembering slows puts down, because the garbage collector must copy what would have died. */
  private int leftToRemember;

  private final Map<ChangeId, byte[][]> values = new LinkedHashMap<>(16, 0.75f, true);
  private final Deque<byte[]> spareBlocks = new ArrayDeque<>();
  private final long maxSpareBlocks;
  private long freeBytes;

  /**
   * @param maxBytes the heap that the cache may use
   */
  public ValueCache(long maxBytes) {
    maxSpareBlocks = Math.min(MAX_SPARE_BLOCKS, maxBytes / 16 / BLOCK_BYTES);
    freeBytes = maxBytes - maxSpareBlocks * (ARRAY_BYTES + BLOCK_BYTES);
    freeOverwrittenBytes = maxBytes / 4;
  }

  /** Returns a version's value, and loads it if it is not cached. */
  byte[] get(KeyVersion version, Supplier<byte[]> load) {
    byte[][] cached;
    synchronized (this) {
      cached = values.get(ChangeId.ofValue(version));
      if (cached != null && cached != WANTED) {
        byte[] value = new byte[length(cached)];
        join(cached, value, 0);
        return value;
      }
    }
    byte[] loaded = load.get();
    if (cached != null) {
      put(version, loaded);
    }
    return loaded;
  }

  /** Copies a version's value into an array. Returns false if the value is not cached. */
  synchronized boolean copy(KeyVersion version, byte[] into, int offset) {
    byte[][] cached = values.get(ChangeId.ofValue(version));
    if (cached == null || cached == WANTED) {
      return false;
    }
    join(cached, into, offset);
    return true;
  }

  /**
   * Makes the next load of a value fill the cache. Other loads do not, so that a scan of a large
   * range evicts nothing.
   */
  synchronized void want(KeyVersion version) {
    if (version.valueBytes() <= MAX_VALUE_BYTES && values.get(ChangeId.ofValue(version)) == null) {
      add(version, WANTED);
    }
  }

  synchronized void put(KeyVersion version, byte[] value) {
    if (value.length <= MAX_VALUE_BYTES) {
      add(version, split(value));
    }
  }

  synchronized void remove(KeyVersion version) {
    release(values.remove(ChangeId.ofValue(version)));
  }

  /**
   * Remembers the version that a put has replaced, and keeps its value for as long.
   *
   * @param encoded the replaced version's encoding, which must not be modified afterwards
   * @return false if nothing is remembered, because no client has read the past lately
   */
  synchronized boolean remember(Change put, byte[] encoded) {
    if (leftToRemember == 0) {
      return false;
    }
    leftToRemember--;
    KeyVersion obsolete = put.obsoleteValue();
    ChangeId value = obsolete == null ? null : ChangeId.ofValue(obsolete);
    byte[][] pieces = value == null ? null : values.get(value);
    int bytes = size(encoded) + (pieces == null ? 0 : size(pieces));
    overwritten.put(ChangeId.of(put.version()), new Overwritten(encoded, value, bytes));
    freeBytes -= size(encoded);
    freeOverwrittenBytes -= bytes;
    evict();
    return true;
  }

  /** Returns the version of a key that a change has replaced; null if it is not cached. */
  @Nullable KeyVersion overwrittenBy(ChangeId change, byte[] key) {
    Overwritten found;
    synchronized (this) {
      leftToRemember = REMEMBERED_PER_READ;
      found = overwritten.get(change);
    }
    return found == null ? null : KeyVersion.decode(key, found.version());
  }

  private void add(KeyVersion version, byte[][] pieces) {
    freeBytes -= size(pieces);
    release(values.put(ChangeId.ofValue(version), pieces));
    evict();
  }

  private void evict() {
    while ((freeBytes < 0 || freeOverwrittenBytes < 0) && !overwritten.isEmpty()) {
      Overwritten oldest = overwritten.pollFirstEntry().getValue();
      freeBytes += size(oldest.version());
      freeOverwrittenBytes += oldest.bytes();
      if (oldest.value() != null) {
        release(values.remove(oldest.value()));
      }
    }
    for (Iterator<byte[][]> oldest = values.values().iterator(); freeBytes < 0; oldest.remove()) {
      release(oldest.next());
    }
  }

  private byte[][] split(byte[] value) {
    int blocks = value.length / BLOCK_BYTES;
    byte[][] pieces = new byte[blocks + 1][];
    for (int i = 0; i < blocks; i++) {
      pieces[i] = spareBlocks.isEmpty() ? new byte[BLOCK_BYTES] : spareBlocks.pop();
      System.arraycopy(value, i * BLOCK_BYTES, pieces[i], 0, BLOCK_BYTES);
    }
    pieces[blocks] = Arrays.copyOfRange(value, blocks * BLOCK_BYTES, value.length);
    return pieces;
  }

  private static void join(byte[][] pieces, byte[] into, int offset) {
    for (int i = 0; i < pieces.length; i++) {
      System.arraycopy(pieces[i], 0, into, offset + i * BLOCK_BYTES, pieces[i].length);
    }
  }

  private void release(byte @Nullable [][] pieces) {
    if (pieces != null) {
      freeBytes += size(pieces);
      for (int i = 0; i < pieces.length - 1 && spareBlocks.size() < maxSpareBlocks; i++) {
        spareBlocks.push(pieces[i]);
      }
    }
  }

  private static int size(byte[] version) {
    return OVERWRITTEN_BYTES + version.length;
  }

  private static int size(byte[][] pieces) {
    return ENTRY_BYTES + pieces.length * ARRAY_BYTES + length(pieces);
  }

  private static int length(byte[][] pieces) {
    int last = pieces.length - 1;
    return last < 0 ? 0 : last * BLOCK_BYTES + pieces[last].length;
  }
}
