package synod.access.memory;

import java.util.function.Consumer;
import synod.node.health.Refusal;

/**
 * The memory for what authenticated clients keep open: connections, streams, watches, and calls
 * that wait for other clients. Confined to the event loop, except for {@link #used}.
 *
 * <p>The pool refuses new clients first, and short calls last, so that the clients that are already
 * served keep their leases and watches. The last sixteenth is left to unauthenticated clients,
 * because every client is an unauthenticated client until its first request has been read.
 */
public final class ConnectionMemoryPool {
  /** What the memory is needed for, with the sixteenths of the pool that it may fill. */
  public enum Purpose {
    /** The first bytes of a request, which the memory for requests cannot hold at the moment. */
    BURST(8),

    /** A connection that is not admitted yet. */
    CONNECTION(13),

    /** A watch, or a call that may stay open indefinitely. */
    LONG_LIVED(14),

    /** A short call, or a stream of lease renewals. */
    SHORT(15);

    private final int sixteenths;

    Purpose(int sixteenths) {
      this.sixteenths = sixteenths;
    }
  }

  private final long size;
  private final Consumer<Refusal> refusals;
  private volatile long used;

  /**
   * @param size in bytes
   */
  public ConnectionMemoryPool(long size, Consumer<Refusal> refusals) {
    this.size = size;
    this.refusals = refusals;
  }

  public long size() {
    return size;
  }

  /** The number of bytes in use. Thread-safe. */
  public long used() {
    return used;
  }

  /** The use in bytes up to which the pool has room for the given purpose. */
  public long limit(Purpose purpose) {
    return size / 16 * purpose.sixteenths;
  }

  public boolean hasRoom(long bytes, Purpose purpose) {
    return used + bytes <= limit(purpose);
  }

  /** Acquires memory for a watch or a waiting call, or reports a refusal and returns false. */
  public boolean hold(long bytes) {
    if (!hasRoom(bytes, Purpose.LONG_LIVED)) {
      refusals.accept(Refusal.NEW_STREAM);
      return false;
    }
    count(bytes);
    return true;
  }

  /** Increases or decreases the number of bytes in use, ignoring the limits. */
  public void count(long bytes) {
    long total = used + bytes;
    used = total;
  }
}
