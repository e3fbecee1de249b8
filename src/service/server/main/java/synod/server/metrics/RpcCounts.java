package synod.server.metrics;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import synod.concurrent.LatencyHistogram;

/** Counts the calls of one gRPC method, including calls through the JSON API. Thread-safe. */
public final class RpcCounts {
  /** The gRPC status of a call that succeeded. */
  public static final int OK = 0;

  /** The gRPC status of a call that its client abandoned, or that was aborted. */
  public static final int CANCELED = 1;

  private static final int STATUS_CODES = 17;

  private final AtomicLong started = new AtomicLong();
  private final AtomicLongArray handled = new AtomicLongArray(STATUS_CODES);
  private final LatencyHistogram latency = new LatencyHistogram();

  public void start() {
    started.incrementAndGet();
  }

  /** Counts the end of a call with a gRPC status code. */
  public void end(int code) {
    handled.incrementAndGet(code);
  }

  public long started() {
    return started.get();
  }

  /** The number of calls that ended with a gRPC status code. */
  public long handled(int code) {
    return handled.get(code);
  }

  /** The durations of the calls. Streams and calls that wait for a lock are not recorded. */
  public LatencyHistogram latency() {
    return latency;
  }
}
