package synod.client.internal;

import java.util.TreeSet;
import synod.model.internal.KvLimits;
import synod.model.internal.SessionId;
import synod.model.request.Request;

/**
 * Tracks the sequence numbers of one open session: the next number to assign, and the number up to
 * which the client has received all results. Keeps the numbers in use within the store's
 * deduplication window. Confined to the client's thread.
 */
final class ClientSession {
  private final SessionId id;
  private final TreeSet<Long> outstanding = new TreeSet<>();
  private long next = 1;
  private long heardAt;

  ClientSession(SessionId id, long now) {
    this.id = id;
    this.heardAt = now;
  }

  /** Whether another write fits into the store's deduplication window. */
  boolean hasRoom() {
    return next - acknowledged() <= KvLimits.SESSION_WINDOW;
  }

  /** Assigns the next sequence number to a write. Requires {@link #hasRoom}. */
  long begin() {
    outstanding.add(next);
    return next++;
  }

  /** Marks the write with this sequence number as finished; it is not sent again. */
  void end(long sequence) {
    outstanding.remove(sequence);
  }

  Request.Stamp stamp(long sequence) {
    return new Request.Stamp(id, sequence, acknowledged());
  }

  /** Records the time, in nanoseconds, at which the store answered a request in this session. */
  void heard(long now) {
    heardAt = now;
  }

  long heardAt() {
    return heardAt;
  }

  private long acknowledged() {
    return (outstanding.isEmpty() ? next : outstanding.first()) - 1;
  }
}
