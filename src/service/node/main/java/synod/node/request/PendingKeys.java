package synod.node.request;

import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Counts the heap that admitted writes may still add to the key index. Without this count,
 * concurrent writes could all pass the check for a full index. Thread-safe.
 *
 * <p>A write that has timed out may wait in the log for any length of time, and a client can cause
 * both the timeout and the wait. Such a write therefore counts until this node has applied a
 * <em>barrier</em>, which is a command that was submitted after it. A barrier is submitted only
 * when room is short.
 */
final class PendingKeys {
  /** The bytes of the writes that have no outcome yet. */
  private long pending;

  /** The bytes of the writes with an unknown outcome that no applied barrier follows. */
  private volatile long unknown;

  private boolean awaitsBarrier;

  /** Counts a write's bytes if they fit into the room, or if nothing else is counted. */
  synchronized boolean tryAdd(long bytes, long room) {
    long counted = pending + unknown;
    boolean fits = counted == 0 || counted + bytes <= room;
    pending += fits ? bytes : 0;
    return fits;
  }

  /**
   * Ends a write that {@link #tryAdd} has counted.
   *
   * @param mayStillApply whether the write's outcome is unknown
   */
  synchronized void remove(long bytes, boolean mayStillApply) {
    pending -= bytes;
    if (mayStillApply) {
      unknown += bytes;
    }
  }

  /**
   * Submits a barrier if the writes with an unknown outcome exceed the given size, unless one is on
   * its way.
   *
   * @param barrier submits a barrier, and reports whether this node has applied it; never fails
   */
  void settleAbove(long bytes, Supplier<CompletionStage<Boolean>> barrier) {
    if (unknown == 0) {
      return; // the usual case needs no lock
    }
    long covered;
    synchronized (this) {
      if (awaitsBarrier || unknown <= Math.max(0, bytes)) {
        return;
      }
      awaitsBarrier = true;
      covered = unknown;
    }
    barrier.get().thenAccept(isApplied -> settled(isApplied ? covered : 0));
  }

  private synchronized void settled(long bytes) {
    unknown -= bytes;
    awaitsBarrier = false;
  }
}
