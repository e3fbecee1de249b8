package synod.node.state;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import synod.membership.Member;
import synod.node.config.HeapBudget;
import synod.node.config.NodeConfig;

/**
 * The heap sizes of the cluster's members. Every member holds every log entry and the whole key
 * index, so the smallest heap determines what may be admitted. A member that is down still counts,
 * because it must be able to catch up.
 *
 * @param bytes the usable heap of each member that has reported it, by name
 * @param smallest the heap that limits the size of a request and of the key index
 */
public record MemberHeaps(Map<String, Long> bytes, Heap smallest) {
  static final MemberHeaps UNKNOWN = new MemberHeaps(Map.of(), Heap.UNLIMITED);

  /** A member's usable heap, in bytes. */
  public record Heap(String member, long bytes) {
    private static final Heap UNLIMITED = new Heap("", Long.MAX_VALUE);

    /** The index size at which new keys are refused. */
    public long indexLimit() {
      return HeapBudget.indexLimit(bytes);
    }
  }

  /** Returns the heaps after a member's report, without the nodes that are no longer members. */
  public MemberHeaps reported(String member, long heap, List<Member> members) {
    Map<String, Long> known = new HashMap<>(bytes);
    known.put(member, heap);
    known.keySet().retainAll(members.stream().map(Member::name).toList());
    Heap least =
        members.stream()
            .map(node -> new Heap(node.name(), known.getOrDefault(node.name(), Long.MAX_VALUE)))
            .min(Comparator.comparingLong(Heap::bytes))
            .orElse(Heap.UNLIMITED);
    return new MemberHeaps(Map.copyOf(known), least);
  }

  /** Returns the {@link HeapBudget#bufferBytes} of the smallest heap, which may be this node's. */
  public int smallestBufferBytes(NodeConfig own) {
    return HeapBudget.bufferBytes(Math.min(own.admission().heap(), smallest.bytes()));
  }

  /**
   * Returns the bytes of new keys that one member may have on their way to an index of this size.
   * If all members use this room, the index is still small enough to be loaded at a restart.
   */
  public long roomForPendingKeys(long indexBytes) {
    return (HeapBudget.loadableIndex(smallest.bytes()) - indexBytes) / (bytes.size() + 1);
  }

  public boolean isIndexFull(long indexBytes) {
    return indexBytes >= smallest.indexLimit();
  }

  /** Explains to a client or operator which limit a full index has reached, and how to raise it. */
  public String describeFullIndex(long indexBytes) {
    return "the key index has reached its limit of "
        + (smallest.indexLimit() >> 20)
        + " MiB, so new keys and leases are refused. Delete keys and compact the history,"
        + " revoke leases, close sessions, or raise the limit on "
        + smallest.member()
        + ": "
        + HeapBudget.adviceForIndex(smallest.bytes(), indexBytes);
  }
}
