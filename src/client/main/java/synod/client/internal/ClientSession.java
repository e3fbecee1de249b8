package synod.client.internal;

import java.util.TreeSet;
import synod.model.KvLimits;
import synod.model.SessionId;
import synod.model.request.Request;

/**
 * Sequence numbers of one open session: the next one, and the one up to which the client has all
 * results. Keeps the range in use within the window that the store remembers. Belongs to its {@link
 * ClientCore}.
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

  SessionId id() {
    return id;
  }

  /** Whether another write fits into the window that the store remembers. */
  boolean hasRoom() {
    return next - acknowledged() <= KvLimits.SESSION_WINDOW;
  }

  /** Assigns the next sequence number to a write; only if {@link #hasRoom}. */
  long begin() {
    outstanding.add(next);
    return next++;
  }

  /** Marks the write with this sequence number as finished; it is not sent again. */
  void end(long sequence) {
    outstanding.remove(sequence);
  }

  boolean isIdle() {
    return outstanding.isEmpty();
  }

  Request.Stamp stamp(long sequence) {
    return new Request.Stamp(id, sequence, acknowledged());
  }

  /** Notes that the store answered in this session at this time, in nanoseconds. */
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
