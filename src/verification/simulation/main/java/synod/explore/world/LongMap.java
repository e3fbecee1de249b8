package synod.explore.world;

/** A map with primitive long keys that allocates no entry objects. Entries cannot be removed. */
public final class LongMap<V> {
  private long[] keys = new long[1 << 12];
  private Object[] values = new Object[1 << 12];
  private int size;

  /** Returns the key's value, or null if there is none. */
  @SuppressWarnings("unchecked") // the cast is safe because only put() writes to the array
  public V get(long key) {
    return (V) values[place(key, keys, values)];
  }

  /** Adds an entry. The key must not already be in the map. */
  public void put(long key, V value) {
    if (2 * ++size > keys.length) {
      grow();
    }
    int at = place(key, keys, values);
    keys[at] = key;
    values[at] = value;
  }

  private void grow() {
    long[] wider = new long[2 * keys.length];
    Object[] moved = new Object[wider.length];
    for (int i = 0; i < keys.length; i++) {
      if (values[i] != null) {
        int at = place(keys[i], wider, moved);
        wider[at] = keys[i];
        moved[at] = values[i];
      }
    }
    keys = wider;
    values = moved;
  }

  private static int place(long key, long[] keys, Object[] values) {
    int mask = keys.length - 1;
    int at = (int) mix(key) & mask;
    while (values[at] != null && keys[at] != key) {
      at = (at + 1) & mask;
    }
    return at;
  }

  public static long mix(long key) {
    long mixed = (key ^ key >>> 32) * 0x9E3779B97F4A7C15L;
    mixed = (mixed ^ mixed >>> 29) * 0xBF58476D1CE4E5B9L;
    return mixed ^ mixed >>> 32;
  }
}
