package synod.http.admin;

import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import synod.http.kv.KeyHandler;
import synod.node.service.NodeServices;
import synod.node.status.NodeEvent;
import synod.server.AuditLog;
import synod.server.EventLoop;

/**
 * A node's Prometheus metrics: status gauges, event counters, HTTP request durations and JVM
 * metrics. Created before the node, so that no event is missed. Thread-safe.
 */
public final class Metrics implements AutoCloseable {
  /** The content type of Prometheus's text format. */
  public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=UTF-8";

  /**
   * Upper bounds of the histogram buckets. They range from the duration of a fast fsync to longer
   * than typical client timeouts.
   */
  static final Duration[] BUCKETS = {
    Duration.ofNanos(250_000),
    Duration.ofNanos(500_000),
    Duration.ofMillis(1),
    Duration.ofMillis(2),
    Duration.ofMillis(5),
    Duration.ofMillis(10),
    Duration.ofMillis(25),
    Duration.ofMillis(50),
    Duration.ofMillis(100),
    Duration.ofMillis(250),
    Duration.ofMillis(500),
    Duration.ofSeconds(1),
    Duration.ofSeconds(2),
    Duration.ofSeconds(5),
  };

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final JvmGcMetrics gc = new JvmGcMetrics();
  private final Map<RequestKind, Timer> requests = new ConcurrentHashMap<>();
  private final EventMetrics events = new EventMetrics(registry);
  private volatile StatusMetrics status;

  public Metrics() {
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    gc.bindTo(registry);
  }

  /** Counts an event; must be called for all events of this node, and for no others. */
  public void count(NodeEvent event) {
    events.count(event);
  }

  /** Adds the gauges of this node's status; must be called once, before {@link #scrape}. */
  public void show(NodeServices services) {
    status = new StatusMetrics(registry, services.status(), services.config());
  }

  /** Creates the audit log, whose counters are part of these metrics. */
  public AuditLog audit(EventLoop loop) {
    return new AuditLog(registry, loop::after);
  }

  /**
   * Counts an answered request.
   *
   * @param path the request's path, percent-encoded
   * @param nanos the time from the request's arrival to its response
   */
  public void answered(String method, String path, int status, long nanos) {
    requests
        .computeIfAbsent(new RequestKind(resource(path), method, status), this::timer)
        .record(nanos, TimeUnit.NANOSECONDS);
  }

  /**
   * All metrics in Prometheus's text format, version 0.0.4.
   *
   * @param ready whether the node serves linearizable requests now
   */
  public String scrape(boolean ready) {
    status.refresh(ready);
    return registry.scrape();
  }

  @Override
  public void close() {
    gc.close();
    registry.close();
  }

  private record RequestKind(String resource, String method, int status) {}

  /** Maps a path to one of a few label values, which bounds the metric's cardinality. */
  private static String resource(String path) {
    if (path.startsWith(KeyHandler.PREFIX)) {
      return "key";
    }
    if (path.equals("/v1/kv")) {
      return "list";
    }
    return path.startsWith("/v1/sessions") ? "session" : "other";
  }

  private Timer timer(RequestKind kind) {
    return Timer.builder("synod.http.requests")
        .description("HTTP requests, from their arrival to their response")
        .tags("resource", kind.resource, "method", kind.method)
        .tags("status", Integer.toString(kind.status))
        .serviceLevelObjectives(BUCKETS)
        .register(registry);
  }
}
