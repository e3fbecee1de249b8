package synod.http;

/**
 * A limit on the bytes of all requests that aren't answered yet, by whatever interface they came.
 * Belongs to the event loop.
 */
public final class RequestMemory {
  private final long size;
  private long held;

  RequestMemory(long size) {
    this.size = size;
  }

  /** Whether there was room for these bytes; if so, they count until they are released. */
  public boolean hold(long bytes) {
    if (held + bytes > size) {
      return false;
    }
    held += bytes;
    return true;
  }

  long held() {
    return held;
  }

  public void release(long bytes) {
    held -= bytes;
  }
}
