package synod.access.metrics;

import static io.prometheus.metrics.model.snapshots.Unit.nanosToSeconds;

import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import synod.node.metrics.Instruments;

/**
 * Counts the client traffic of one node, across all network APIs. The metrics of gRPC include the
 * calls through etcd's JSON API. Thread-safe.
 */
public final class ClientTraffic {
  /** The gRPC status of a call that succeeded. */
  public static final int OK = 0;

  /** The gRPC status of a call that its client abandoned, or that was aborted. */
  public static final int CANCELED = 1;

  /** The names of the gRPC status codes, by number. */
  private static final List<String> CODES =
      List.of(
          ("OK Canceled Unknown InvalidArgument DeadlineExceeded NotFound AlreadyExists"
                  + " PermissionDenied ResourceExhausted FailedPrecondition Aborted OutOfRange"
                  + " Unimplemented Internal Unavailable DataLoss Unauthenticated")
              .split(" "));

  /** The HTTP methods of the routes. All others share a label, so clients cannot add series. */
  private static final Set<String> METHODS = Set.of("GET", "PUT", "POST", "DELETE", "HEAD");

  /** Receives the durations of operations. */
  public interface Listener {
    /** Reports a number of completed key or lease operations that each had the given latency. */
    void answered(long nanos, int operations);
  }

  /**
   * The labels of a gRPC method.
   *
   * @param type {@code unary}, {@code server_stream} or {@code bidi_stream}
   */
  public record Rpc(String service, String method, String type) {}

  private final Listener listener;
  private final AtomicLong watches = new AtomicLong();
  private final Histogram operations =
      Instruments.durations(
              "synod_operations_seconds",
              "Duration of the operations on keys and leases that arrived through gRPC, JSON or HTTP. Operations in a batch are counted separately")
          .build();
  private final Histogram http =
      Instruments.durations(
              "synod_http_requests_seconds",
              "Time from the arrival of an HTTP request to the start of its response")
          .labelNames("resource", "method", "status")
          .build();
  private final Histogram handling =
      Instruments.durations(
              "grpc_server_handling_seconds",
              "Duration of unary calls, except Lock and Campaign, which wait for other clients")
          .labelNames("grpc_service", "grpc_method", "grpc_type")
          .build();
  private final Counter started =
      Instruments.counter("grpc_server_started", "Calls that gRPC and JSON clients started")
          .labelNames("grpc_service", "grpc_method", "grpc_type")
          .build();
  private final Counter handled =
      Instruments.counter("grpc_server_handled", "Calls that have ended, by status")
          .labelNames("grpc_service", "grpc_method", "grpc_type", "grpc_code")
          .build();
  private final Counter rpcBytesReceived =
      Instruments.counter(
              "etcd_network_client_grpc_received_bytes",
              "Size of the requests of gRPC and JSON clients")
          .build();
  private final Counter rpcBytesSent =
      Instruments.counter(
              "etcd_network_client_grpc_sent_bytes",
              "Size of the responses to gRPC and JSON clients")
          .build();

  public ClientTraffic(Listener listener) {
    this.listener = listener;
  }

  /** Records a number of completed key or lease operations that each had the given latency. */
  public void answered(long nanos, int count) {
    for (int i = 0; i < count; i++) {
      operations.observe(nanosToSeconds(nanos));
    }
    listener.answered(nanos, count);
  }

  /** Records the time from the arrival of an HTTP request to the start of its response. */
  public void httpAnswered(HttpResource resource, String method, int status, long nanos) {
    http.labelValues(
            resource.label(), METHODS.contains(method) ? method : "OTHER", Integer.toString(status))
        .observe(nanosToSeconds(nanos));
  }

  /** Creates the two series that a method has until it is called. */
  public void declare(Rpc rpc) {
    started.initLabelValues(rpc.service, rpc.method, rpc.type);
    handled.initLabelValues(rpc.service, rpc.method, rpc.type, CODES.get(OK));
  }

  /**
   * Counts the start of a call. A method's first call creates a series for every status code, so
   * that Prometheus sees the first error as an increase.
   */
  public void rpcStarted(Rpc rpc) {
    CounterDataPoint calls = started.labelValues(rpc.service, rpc.method, rpc.type);
    if (calls.getLongValue() == 0) {
      CODES.forEach(code -> handled.initLabelValues(rpc.service, rpc.method, rpc.type, code));
    }
    calls.inc();
  }

  /** Counts the end of a call with a gRPC status code. */
  public void rpcEnded(Rpc rpc, int code) {
    handled.labelValues(rpc.service, rpc.method, rpc.type, CODES.get(code)).inc();
  }

  /** Records the duration of a unary call that does not wait for other clients. */
  public void rpcTook(Rpc rpc, long nanos) {
    handling.labelValues(rpc.service, rpc.method, rpc.type).observe(nanosToSeconds(nanos));
  }

  public Counter rpcBytesReceived() {
    return rpcBytesReceived;
  }

  public Counter rpcBytesSent() {
    return rpcBytesSent;
  }

  /** The number of open watches. */
  public AtomicLong watches() {
    return watches;
  }

  /** Returns the current values of the counters and histograms. */
  public List<MetricSnapshot> collect() {
    return List.of(
        operations.collect(),
        http.collect(),
        rpcBytesReceived.collect(),
        rpcBytesSent.collect(),
        handling.collect(),
        handled.collect(),
        // Read this counter last, so that a scrape never shows more finished than started calls.
        started.collect());
  }
}
