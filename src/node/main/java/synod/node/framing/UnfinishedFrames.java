package synod.node.framing;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The memory of unfinished frames, over all connections of this process. Above the limit, those
 * connections are ended whose frames have been unfinished for longest: the frame of a node is
 * finished within moments. May be used by any thread.
 */
final class UnfinishedFrames {
  /** The bytes of each frame by the call that ends its connection, the oldest frame first. */
  private final Map<Runnable, Integer> held = new LinkedHashMap<>();

  private long bytes;

  /**
   * Counts the memory of a frame that has begun or grown.
   *
   * @param evict ends the connection; may be called on any thread
   * @param maxBytes limit for all frames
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

  /** The frame is whole, or its connection has ended. */
  synchronized void release(Runnable evict) {
    Integer size = held.remove(evict);
    bytes -= size == null ? 0 : size;
  }
}
