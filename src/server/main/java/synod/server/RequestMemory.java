package synod.server;

import java.util.HashMap;
import java.util.Map;

/**
 * A limit on the bytes of all requests that aren't answered yet, by whatever interface they came. A
 * client's address gets at most three quarters of what the others leave, so that no single one has
 * everybody else refused. Belongs to the event loop.
 */
public final class RequestMemory {
  /** A client holds at most this many times the bytes that stay free. */
  private static final int HELD_PER_FREE = 3;

  private final long size;
  private final Map<String, Long> heldBy = new HashMap<>();
  private long held;

  /** Creates a limit of this many bytes. */
  public RequestMemory(long size) {
    this.size = size;
  }

  /**
   * Whether there was room for these bytes; if so, they count until they are released.
   *
   * @param client its IP address
   */
  public boolean hold(String client, long bytes) {
    if (heldBy.getOrDefault(client, 0L) + bytes > HELD_PER_FREE * (size - held - bytes)) {
      return false;
    }
    count(client, bytes);
    return true;
  }

  public long held() {
    return held;
  }

  /** Gives back bytes that this client holds. */
  public void release(String client, long bytes) {
    count(client, -bytes);
  }

  /** Changes the bytes that a client holds, in either direction, regardless of the limit. */
  public void count(String client, long bytes) {
    held += bytes;
    if (heldBy.merge(client, bytes, Long::sum) == 0) {
      heldBy.remove(client);
    }
  }
}
