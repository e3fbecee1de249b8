package synod.http.admin;

import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import org.jspecify.annotations.Nullable;
import synod.node.service.NodeServices;
import synod.node.status.NodeEvent;
import synod.server.AuditLog;
import synod.server.EventLoop;
import synod.server.metrics.ClientTraffic;

/**
 * A node's Prometheus metrics: its status, events, traffic and JVM. Created before the node, so
 * that no event is missed. Thread-safe.
 */
public final class Metrics implements AutoCloseable {
  /** The content type of Prometheus's text format. */
  public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=UTF-8";

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final JvmGcMetrics gc = new JvmGcMetrics();
  private final EventMetrics events = new EventMetrics(registry);

  /** The values for the scrape in progress; null before the first scrape. Guarded by this. */
  private @Nullable MetricSnapshots current;

  public Metrics() {
    gc.bindTo(registry);
  }

  /** Counts an event; must be called for all events of this node, and for no others. */
  public void count(NodeEvent event) {
    events.count(event);
  }

  /** Creates the audit log, whose counters are part of these metrics. */
  public AuditLog audit(EventLoop loop) {
    return new AuditLog(registry, loop::after);
  }

  /**
   * All metrics in Prometheus's text format, version 0.0.4.
   *
   * @param ready whether the node serves linearizable requests now
   */
  public synchronized String scrape(NodeServices services, ClientTraffic clients, boolean ready) {
    Scrape scrape = new Scrape();
    StatusMetrics.addTo(scrape, services, ready);
    events.addTo(scrape, services.status().view().leader());
    TrafficMetrics.addClients(scrape, clients);
    TrafficMetrics.addPeers(scrape, services.status().load().peers());
    ProcessMetrics.addTo(scrape);
    if (current == null) {
      addLazyMetrics();
    }
    current = scrape.snapshots();
    return registry.scrape();
  }

  /** Registers the metrics that need no history, which would otherwise delay the node's start. */
  private void addLazyMetrics() {
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    registry.getPrometheusRegistry().register((MultiCollector) () -> current);
  }

  @Override
  public void close() {
    gc.close();
    registry.close();
  }
}
