package synod.server;

import java.util.HashMap;
import java.util.Map;

/**
 * Limits the total size of the unanswered requests of all APIs. A client address gets at most three
 * quarters of the memory that other addresses leave free, so that one client cannot lock out all
 * other clients. Confined to the event loop.
 */
public final class RequestMemory {
  /** A client may hold at most this multiple of the bytes that remain free. */
  private static final int HELD_PER_FREE = 3;

  private final long size;
  private final Map<String, Long> heldBy = new HashMap<>();
  private long held;

  /** Creates a limit of this many bytes. */
  public RequestMemory(long size) {
    this.size = size;
  }

  /**
   * Reserves bytes until they are released. Returns false if there is no room.
   *
   * @param client the client's IP address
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

  /** Releases bytes that this client has reserved. */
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
