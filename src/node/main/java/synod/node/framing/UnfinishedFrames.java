package synod.node.framing;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks the memory of unfinished frames across all connections of this process. Above the limit,
 * the connections with the oldest unfinished frames are closed, since a real peer finishes a frame
 * quickly. Thread-safe.
 */
final class UnfinishedFrames {
  /** The size of each frame, oldest first, keyed by the callback that closes its connection. */
  private final Map<Runnable, Integer> held = new LinkedHashMap<>();

  private long bytes;

  /**
   * Accounts for the memory of a new or grown frame.
   *
   * @param evict closes the connection; may be called on any thread
   * @param maxBytes the limit for all frames together
   */
  void hold(Runnable evict, int size, long maxBytes) {
    List<Runnable> evicted = new ArrayList<>();
    synchronized (this) {
      Integer before = held.put(evict, size);
      bytes += size - (before == null ? 0 : before);
      Iterator<Map.Entry<Runnable, Integer>> oldest = held.entrySet().iterator();
      while (bytes > maxBytes) {
        Map.Entry<Runnable, Integer> frame = oldest.next();
        bytes -= frame.getValue();
        evicted.add(frame.getKey());
        oldest.remove();
      }
    }
    evicted.forEach(Runnable::run);
  }

  /** Releases a frame's memory when the frame is complete or its connection has closed. */
  synchronized void release(Runnable evict) {
    Integer size = held.remove(evict);
    bytes -= size == null ? 0 : size;
  }
}
