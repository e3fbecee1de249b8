package synod.admin.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.instrumentation.jvm.JvmBufferPoolMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmGarbageCollectorMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmThreadsMetrics;
import io.prometheus.metrics.instrumentation.jvm.ProcessMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import synod.access.log.AuditLog;
import synod.access.serving.SharedResources;
import synod.logging.LogQueue;
import synod.node.NodeApi;
import synod.node.health.NodeEvent;
import synod.node.metrics.Instruments;

/**
 * A node's Prometheus metrics: its status, events, traffic and JVM. Created before the node, so
 * that no event is missed. The collectors of the JVM are loaded by the first scrape, so that they
 * do not delay the start. Thread-safe.
 */
public final class Metrics {
  /** The content type of Prometheus's text format. */
  public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=UTF-8";

  private final EventMetrics events = new EventMetrics();

  /** Null before the first scrape. */
  @GuardedBy("this")
  private @Nullable PrometheusRegistry jvm;

  /** Counts an event; must be called for all events of this node, and for no others. */
  public void count(NodeEvent event) {
    events.count(event);
  }

  /**
   * All metrics in Prometheus's text format, version 0.0.4. Blocks.
   *
   * @param ready whether the node serves linearizable requests now
   */
  public synchronized String scrape(SharedResources shared, boolean ready) {
    NodeApi nodeApi = shared.nodeApi();
    Scrape scrape = new Scrape();
    StatusMetrics.addTo(scrape, nodeApi, ready);
    events.addTo(scrape, nodeApi.monitor().summary().leader());
    TrafficMetrics.addClients(scrape, shared.traffic());
    TrafficMetrics.addLimits(scrape, nodeApi.monitor().limits());
    TrafficMetrics.addPeers(scrape, nodeApi.monitor().members(), nodeApi.monitor().peers());
    TrafficMetrics.addRoutes(scrape, nodeApi.monitor());
    scrape.counter(
        "synod_dropped_log_lines",
        "Log lines that were dropped because the log did not accept them in time",
        (double) LogQueue.SHARED.dropped());
    AuditLog.Counts audit = shared.authenticator().audit().counts();
    scrape.counter(
        "synod_auth_failed_logins", "Number of failed logins", (double) audit.failedLogins());
    scrape.counter("synod_auth_refusals", "Number of refused requests", (double) audit.refusals());
    scrape.counter(
        "synod_auth_changes", "Number of changes to users and roles", (double) audit.changes());
    if (jvm == null) {
      jvm = jvmCollectors();
    }
    // The search for deadlocks would stop all threads at each scrape.
    jvm.scrape(name -> !name.startsWith("jvm_threads_deadlocked")).forEach(scrape::add);
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    try {
      PrometheusTextFormatWriter.create().write(text, scrape.snapshots());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString(StandardCharsets.UTF_8);
  }

  /**
   * The library's {@code JvmMetrics} would also add a listener to the garbage collectors. It cannot
   * be removed, and would keep the classes of a stopped embedded replica in memory.
   */
  private static PrometheusRegistry jvmCollectors() {
    PrometheusRegistry registry = new PrometheusRegistry();
    JvmBufferPoolMetrics.builder(Instruments.DEFAULTS).register(registry);
    JvmGarbageCollectorMetrics.builder(Instruments.DEFAULTS).register(registry);
    JvmMemoryMetrics.builder(Instruments.DEFAULTS).register(registry);
    JvmThreadsMetrics.builder(Instruments.DEFAULTS).register(registry);
    ProcessMetrics.builder(Instruments.DEFAULTS).register(registry);
    return registry;
  }
}
