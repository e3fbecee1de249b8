package synod.api.etcd.watch;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A hash map in insertion order whose heap is proportional to its current size. An ordinary hash
 * map keeps its largest table, so a client could fill and empty one map after another, and retain
 * memory that no budget counts. Iterators are read-only, and are valid only until the next change.
 * Not thread-safe.
 */
final class ShrinkingMap<K, V> extends AbstractMap<K, V> {
  private Map<K, V> entries = new LinkedHashMap<>(2);
  private int capacity;

  /** Returns an empty set with the same properties. */
  static <T> Set<T> newSet() {
    return Collections.newSetFromMap(new ShrinkingMap<>());
  }

  /** The number of entries for which the table has grown; at most four times the size, or 4. */
  int capacity() {
    return capacity;
  }

  @Override
  public @Nullable V put(K key, V value) {
    V old = entries.put(key, value);
    capacity = Math.max(capacity, entries.size());
    return old;
  }

  @Override
  public @Nullable V remove(Object key) {
    V old = entries.remove(key);
    if (capacity > 4 * Math.max(1, entries.size())) {
      entries = new LinkedHashMap<>(entries);
      capacity = entries.size();
    }
    return old;
  }

  @Override
  public void clear() {
    entries = new LinkedHashMap<>(2);
    capacity = 0;
  }

  @Override
  public @Nullable V get(Object key) {
    return entries.get(key);
  }

  @Override
  public boolean containsKey(Object key) {
    return entries.containsKey(key);
  }

  @Override
  public int size() {
    return entries.size();
  }

  @Override
  public Set<Entry<K, V>> entrySet() {
    return Collections.unmodifiableSet(entries.entrySet());
  }
}
