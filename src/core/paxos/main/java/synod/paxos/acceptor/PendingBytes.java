package synod.paxos.acceptor;

import java.util.ArrayDeque;
import java.util.Deque;

/** Bounds the memory held by writes that wait for the disk, and detects a stalled disk. */
final class PendingBytes {
  /** Generous estimate of the memory overhead of an entry or a promise. */
  private static final int OVERHEAD = 1 << 10;

  /**
   * Maximum number of bytes waiting to be written while the disk is stalled. A leader that needs
   * this node's vote has only its pipeline outstanding. A leader that has a quorum without this
   * node keeps proposing, and would otherwise exhaust this node's memory.
   */
  private final long max;

  private final Deque<Write> writes = new ArrayDeque<>();

  /**
   * The total size of {@link #writes}. Invariant: at most {@link #max}, unless there is only one
   * write.
   */
  private long bytes;

  /**
   * The oldest pending write that {@link #isStalled} has seen, and the time at which its stall
   * timer started.
   */
  private long watched;

  private long watchedSince;

  private record Write(long id, long bytes) {}

  PendingBytes(long max) {
    this.max = max;
  }

  long bytes() {
    return bytes;
  }

  /**
   * Whether the given number of additional bytes fits within the limit. Always true if no write is
   * pending.
   */
  boolean hasRoom(int more) {
    return writes.isEmpty() || bytes + OVERHEAD + more <= max;
  }

  void add(long id, int length) {
    writes.add(new Write(id, OVERHEAD + length));
    bytes += OVERHEAD + length;
  }

  /**
   * Whether the same write has been the oldest pending write for the given time. The caller polls
   * this method, which returns true once per timeout.
   */
  boolean isStalled(long timeout, long now) {
    long oldest = writes.isEmpty() ? 0 : writes.peek().id();
    boolean isSame = oldest != 0 && oldest == watched;
    if (isSame && now - watchedSince < timeout) {
      return false;
    }
    watched = oldest;
    watchedSince = now;
    return isSame;
  }

  /** Records that all writes up to the given ID are durable. */
  void persisted(long id) {
    while (!writes.isEmpty() && writes.peek().id() <= id) {
      bytes -= writes.remove().bytes();
    }
  }
}
