package synod.admin.http;

import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Collects the values for one scrape, under their final Prometheus names. Not thread-safe. */
final class Scrape {
  private final List<MetricSnapshot> metrics = new ArrayList<>();

  void gauge(String name, String help, double value) {
    gauge(name, help, Map.of(Labels.EMPTY, value));
  }

  /** Adds a gauge that is 1 or 0. */
  void gauge(String name, String help, boolean value) {
    gauge(name, help, value ? 1 : 0);
  }

  void gauge(String name, String help, Map<Labels, ? extends Number> series) {
    GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(name).help(help);
    series.forEach(
        (labels, value) ->
            gauge.dataPoint(
                GaugeDataPointSnapshot.builder()
                    .labels(labels)
                    .value(value.doubleValue())
                    .build()));
    metrics.add(gauge.build());
  }

  /** Adds a counter. Its name gets the suffix {@code _total}. */
  void counter(String name, String help, double value) {
    counter(name, help, Map.of(Labels.EMPTY, value));
  }

  void counter(String name, String help, Map<Labels, ? extends Number> series) {
    CounterSnapshot.Builder counter = CounterSnapshot.builder().name(name).help(help);
    series.forEach(
        (labels, value) ->
            counter.dataPoint(
                CounterDataPointSnapshot.builder()
                    .labels(labels)
                    .value(value.doubleValue())
                    .build()));
    metrics.add(counter.build());
  }

  void add(MetricSnapshot metric) {
    metrics.add(metric);
  }

  /** Adds histograms that have the same name and no labels, as the series of one metric. */
  void histograms(Map<Labels, Histogram> series) {
    List<HistogramDataPointSnapshot> points = new ArrayList<>();
    series.forEach(
        (labels, values) -> {
          HistogramDataPointSnapshot point = values.collect().getDataPoints().get(0);
          points.add(
              new HistogramDataPointSnapshot(
                  point.getClassicBuckets(), point.getSum(), labels, point.getExemplars(), 0));
        });
    series.values().stream()
        .findAny()
        .ifPresent(any -> add(new HistogramSnapshot(any.collect().getMetadata(), points)));
  }

  MetricSnapshots snapshots() {
    return new MetricSnapshots(metrics);
  }
}
