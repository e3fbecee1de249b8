package synod.node.state;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import synod.node.config.HeapBudget;

/**
 * The heap sizes of the cluster's members, and the memory used by the key index. Every replica
 * holds the whole index and every log entry, so the smallest heap determines what may be admitted.
 * A member that is down still counts, because it must be able to catch up. The housekeeping actor
 * writes the heaps, and the learner writes the size of the index. Thread-safe.
 */
public final class MemberHeaps {
  /** A member's usable heap, in bytes. */
  public record Heap(String member, long bytes) {
    /**
     * The index size at which new keys are refused. The rest of the index budget is reserved for
     * writes that have been admitted but not yet applied.
     */
    public long indexLimit() {
      return HeapBudget.KEY_INDEX.of(bytes) / 10 * 9;
    }
  }

  private final Map<String, Long> heaps = new HashMap<>();
  private volatile Heap smallest = new Heap("", Long.MAX_VALUE);
  private volatile long indexBytes;

  /** Records the heap that a member has reported, and forgets nodes that are not members. */
  public synchronized void reported(String member, long bytes, Collection<String> members) {
    heaps.put(member, bytes);
    heaps.keySet().retainAll(members);
    heaps.entrySet().stream()
        .min(Map.Entry.comparingByValue())
        .ifPresent(least -> smallest = new Heap(least.getKey(), least.getValue()));
  }

  public Heap smallest() {
    return smallest;
  }

  /** The size of the index in this node's replica. */
  public long indexBytes() {
    return indexBytes;
  }

  public void indexBytes(long bytes) {
    indexBytes = bytes;
  }

  public boolean isIndexFull() {
    return indexBytes >= smallest.indexLimit();
  }
}
