package synod.server.metrics;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import synod.concurrent.LatencyHistogram;

/** Counts the client traffic of one node, across all network APIs. Thread-safe. */
public final class ClientTraffic {
  /** Receives the durations of operations. */
  public interface Listener {
    /** Reports a number of completed key or lease operations that each had the given latency. */
    void answered(long nanos, int operations);
  }

  /**
   * A gRPC method with its counts.
   *
   * @param type {@code unary}, {@code server_stream} or {@code bidi_stream}
   */
  public record Rpc(String service, String method, String type, RpcCounts counts) {}

  private final Listener listener;
  private final HttpCounts http = new HttpCounts();
  private final List<Rpc> rpcs = new CopyOnWriteArrayList<>();
  private final LatencyHistogram operations = new LatencyHistogram();
  private final AtomicLong rpcBytesReceived = new AtomicLong();
  private final AtomicLong rpcBytesSent = new AtomicLong();
  private final AtomicLong watches = new AtomicLong();

  public ClientTraffic(Listener listener) {
    this.listener = listener;
  }

  /** Records a number of completed key or lease operations that each had the given latency. */
  public void answered(long nanos, int count) {
    operations.record(nanos, count);
    listener.answered(nanos, count);
  }

  /** The durations reported to {@link #answered}. */
  public LatencyHistogram operations() {
    return operations;
  }

  public HttpCounts http() {
    return http;
  }

  /** The gRPC methods, which the etcd server adds when it starts. */
  public List<Rpc> rpcs() {
    return rpcs;
  }

  public AtomicLong rpcBytesReceived() {
    return rpcBytesReceived;
  }

  public AtomicLong rpcBytesSent() {
    return rpcBytesSent;
  }

  /** The number of open watches. */
  public AtomicLong watches() {
    return watches;
  }
}
