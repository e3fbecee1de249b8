package synod.node.state;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import synod.membership.Member;
import synod.node.config.HeapBudget;

/**
 * The heap sizes of the cluster's members, and the memory used by the key index. Every member holds
 * every log entry, and every replica holds the whole index, so the smallest heaps determine what
 * may be admitted. A member that is down still counts, because it must be able to catch up.
 * Thread-safe.
 */
public final class MemberHeaps {
  /** A member's usable heap, in bytes. */
  public record Heap(String member, long bytes) {
    private static final Heap UNLIMITED = new Heap("", Long.MAX_VALUE);

    /** The index size at which new keys are refused. */
    public long indexLimit() {
      return HeapBudget.indexLimit(bytes);
    }
  }

  private final Map<String, Long> heaps = new HashMap<>();
  private volatile Heap smallest = Heap.UNLIMITED;
  private volatile Heap smallestReplica = Heap.UNLIMITED;
  private volatile long indexBytes;
  private volatile int knownHeaps;

  /** Records the heap that a member has reported, and forgets nodes that are not members. */
  public synchronized void reported(String member, long bytes, List<Member> members) {
    heaps.put(member, bytes);
    heaps.keySet().retainAll(members.stream().map(Member::name).toList());
    knownHeaps = heaps.size();
    smallest = least(members.stream());
    smallestReplica = least(members.stream().filter(node -> !node.isWitness()));
  }

  private Heap least(Stream<Member> members) {
    return members
        .map(node -> new Heap(node.name(), heaps.getOrDefault(node.name(), Long.MAX_VALUE)))
        .min(Comparator.comparingLong(Heap::bytes))
        .orElse(Heap.UNLIMITED);
  }

  /** The heap that limits the size of a request. */
  public Heap smallest() {
    return smallest;
  }

  /** The heap that limits the key index. */
  public Heap smallestReplica() {
    return smallestReplica;
  }

  /** The size of the index in this node's replica. */
  public long indexBytes() {
    return indexBytes;
  }

  public void indexBytes(long bytes) {
    indexBytes = bytes;
  }

  /**
   * The bytes of new keys that one member may have on their way to the index. If all members use
   * this room, the index is still small enough to be loaded at a restart.
   */
  public long roomForPendingKeys() {
    return (HeapBudget.loadableIndex(smallestReplica.bytes()) - indexBytes) / (knownHeaps + 1);
  }

  public boolean isIndexFull() {
    return indexBytes >= smallestReplica.indexLimit();
  }

  /** Explains to a client or operator which limit a full index has reached, and how to raise it. */
  public String describeFullIndex() {
    Heap heap = smallestReplica;
    return "the key index has reached its limit of "
        + (heap.indexLimit() >> 20)
        + " MiB, so new keys and leases are refused. Delete keys and compact the history, or raise the limit on "
        + heap.member()
        + ": "
        + HeapBudget.adviceForIndex(heap.bytes(), indexBytes);
  }
}
