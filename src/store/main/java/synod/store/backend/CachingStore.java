package synod.store.backend;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A read cache in front of another store, which also caches that a key is absent. It pays because a
 * command reads the record that it replaces, and most keys that are written now were written a
 * moment ago.
 *
 * <p>The answers lie behind each other in one array, whose oldest part is overwritten. As objects
 * they would live for seconds, and the garbage collector would take them for old ones: then it has
 * to collect the whole heap again and again, each time a pause in which others may miss the leader.
 *
 * <p>Invariant: a cached answer is what the other store would answer.
 *
 * <p>For one thread at a time.
 */
public final class CachingStore implements OrderedStore {
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  /** An answer begins with the lengths of key and value. */
  private static final int HEADER_BYTES = 8;

  /** The length of the value of an absent key. */
  private static final int ABSENT = -1;

  /**
   * Answers above this fraction of the cache aren't cached: one would evict many that are as
   * useful.
   */
  private static final int LARGEST_PART = 64;

  /** Places that a key may have in the index; of those in use the oldest is given up. */
  private static final int WAYS = 4;

  /** For each place in the index there are so many bytes of answers. */
  private static final int BYTES_EACH = 128;

  private final OrderedStore store;
  private final byte[] answers;

  /**
   * Where answers begin, as a number of bytes that were written before. Those more than the array's
   * length below {@link #end} are overwritten. 0 for none.
   */
  private final long[] index;

  private long end;

  /**
   * @param store nobody else may write to it
   * @param maxBytes for answers; 0 to cache none
   */
  public CachingStore(OrderedStore store, int maxBytes) {
    this.store = store;
    answers = new byte[maxBytes];
    index = new long[Integer.highestOneBit(maxBytes / BYTES_EACH + 1) * WAYS];
    end = maxBytes + 1L;
  }

  @Override
  public byte[] get(byte[] key) {
    int place = find(key);
    if (place < 0) {
      byte[] value = store.get(key);
      cache(key, value);
      return value;
    }
    long begin = index[place];
    byte[] value = value(begin);
    if (end - begin > answers.length / 2) {
      cache(key, value); // What is still asked for must not be overwritten soon.
    }
    return value;
  }

  @Override
  public boolean isInMemory(byte[] key) {
    return find(key) >= 0 || store.isInMemory(key);
  }

  @Override
  public Cursor scan(byte[] from, byte[] to) {
    return store.scan(from, to);
  }

  /** If it fails, none of these keys is cached: the other store may or may not have the changes. */
  @Override
  public void commit(List<Change> changes) {
    // Keys that were never read, such as those of log entries, aren't worth caching.
    Map<Changes.Key, Change> known = new HashMap<>();
    for (Change change : changes) {
      Changes.Key key = new Changes.Key(change.key());
      if (forget(change.key()) || known.containsKey(key)) {
        known.put(key, change);
      }
    }
    store.commit(changes);
    known.values().forEach(change -> cache(change.key(), change.value()));
  }

  /** Looks at every cached key, which is cheaper than to read the others again. */
  @Override
  public void deleteRange(byte[] from, byte[] to) {
    for (int place = 0; place < index.length; place++) {
      if (isPresent(index[place]) && isWithin(index[place], from, to)) {
        index[place] = 0;
      }
    }
    store.deleteRange(from, to);
  }

  @Override
  public void flush() {
    store.flush();
  }

  /**
   * @param value null if the key is absent
   */
  private void cache(byte[] key, byte[] value) {
    int valueBytes = value == null ? 0 : value.length;
    long size = (long) HEADER_BYTES + key.length + valueBytes;
    if (size > answers.length / LARGEST_PART) {
      return;
    }
    forget(key);
    int at = at(end);
    if (at + size > answers.length) {
      end += answers.length - at;
      at = at(end);
    }
    INT.set(answers, at, key.length);
    INT.set(answers, at + 4, value == null ? ABSENT : valueBytes);
    System.arraycopy(key, 0, answers, at + HEADER_BYTES, key.length);
    if (value != null) {
      System.arraycopy(value, 0, answers, at + HEADER_BYTES + key.length, valueBytes);
    }
    int oldest = firstPlace(key);
    for (int place = oldest + 1; place % WAYS != 0; place++) {
      oldest = index[place] < index[oldest] ? place : oldest;
    }
    index[oldest] = end;
    end += size;
  }

  /** Whether there was anything to forget. */
  private boolean forget(byte[] key) {
    int place = find(key);
    if (place >= 0) {
      index[place] = 0;
    }
    return place >= 0;
  }

  /** The place of a key's answer in the index; -1 if there is none. */
  private int find(byte[] key) {
    int first = firstPlace(key);
    for (int place = first; place < first + WAYS; place++) {
      long begin = index[place];
      if (isPresent(begin)) {
        int from = at(begin) + HEADER_BYTES;
        int to = from + (int) INT.get(answers, at(begin));
        if (Arrays.equals(answers, from, to, key, 0, key.length)) {
          return place;
        }
      }
    }
    return -1;
  }

  private int firstPlace(byte[] key) {
    int hash = Arrays.hashCode(key) * 0x9E3779B9; // Spreads keys that differ only at their ends.
    return ((hash >>> 8) % (index.length / WAYS)) * WAYS;
  }

  private boolean isPresent(long begin) {
    return begin > 0 && end - begin <= answers.length;
  }

  private int at(long position) {
    return (int) (position % answers.length);
  }

  private boolean isWithin(long begin, byte[] from, byte[] to) {
    int first = at(begin) + HEADER_BYTES;
    int last = first + (int) INT.get(answers, at(begin));
    return Arrays.compareUnsigned(answers, first, last, from, 0, from.length) >= 0
        && Arrays.compareUnsigned(answers, first, last, to, 0, to.length) < 0;
  }

  private byte[] value(long begin) {
    int at = at(begin);
    int from = at + HEADER_BYTES + (int) INT.get(answers, at);
    int length = (int) INT.get(answers, at + 4);
    return length == ABSENT ? null : Arrays.copyOfRange(answers, from, from + length);
  }
}
