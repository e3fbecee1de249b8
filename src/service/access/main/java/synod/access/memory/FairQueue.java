package synod.access.memory;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A queue with several lanes, usually one per client, that are served round robin. Each lane is
 * FIFO. The first item of a lane therefore waits for at most one item of every other lane, however
 * long those lanes are. Not thread-safe.
 *
 * @param <K> identifies a lane
 * @param <T> the type of the items, which must be distinct
 */
public final class FairQueue<K, T> {
  /** The lanes in the order in which they are served. No lane is empty. */
  private final Map<K, Set<T>> lanes = new LinkedHashMap<>();

  private final Map<T, K> laneOf = new HashMap<>();

  /** Appends an item to a lane. An item that is already queued keeps its place. */
  public void add(K lane, T item) {
    if (laneOf.putIfAbsent(item, lane) == null) {
      lanes.computeIfAbsent(lane, unused -> new LinkedHashSet<>()).add(item);
    }
  }

  /** Removes an item, if it is queued. Its lane keeps its place. */
  public void remove(T item) {
    K key = laneOf.remove(item);
    if (key != null) {
      Set<T> lane = requireNonNull(lanes.get(key));
      lane.remove(item);
      if (lane.isEmpty()) {
        lanes.remove(key);
      }
    }
  }

  /** The next item; null if the queue is empty. */
  public @Nullable T peek() {
    return lanes.isEmpty() ? null : lanes.values().iterator().next().iterator().next();
  }

  /** The first item of a lane; null if the lane is empty. */
  public @Nullable T peek(K lane) {
    Set<T> items = lanes.get(lane);
    return items == null ? null : items.iterator().next();
  }

  /** Removes the next item, and moves its lane to the end. Returns null if the queue is empty. */
  public @Nullable T poll() {
    T first = peek();
    if (first != null) {
      take(first);
    }
    return first;
  }

  /**
   * Polls items for as long as any are ready. A lane whose first item is not ready is not examined
   * again, so the cost is linear in the lanes and the polled items.
   *
   * @param consumer receives the polled items, and may change this queue
   */
  public void pollReady(Predicate<T> isReady, Consumer<T> consumer) {
    Queue<K> candidates = new ArrayDeque<>(lanes.keySet());
    for (K key = candidates.poll(); key != null; key = candidates.poll()) {
      Set<T> lane = lanes.get(key);
      T first = lane == null ? null : lane.iterator().next();
      if (first != null && isReady.test(first)) {
        take(first);
        candidates.add(key);
        consumer.accept(first);
      }
    }
  }

  private void take(T item) {
    K lane = requireNonNull(laneOf.get(item));
    remove(item);
    moveToEnd(lane);
  }

  /** Lets all other lanes go before the given lane. */
  public void moveToEnd(K lane) {
    Set<T> items = lanes.remove(lane);
    if (items != null) {
      lanes.put(lane, items);
    }
  }

  public int size() {
    return laneOf.size();
  }

  public boolean isEmpty() {
    return laneOf.isEmpty();
  }
}
