package synod.bench.report;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * A summary of one metric over the course of a soak test. Unknown values are NaN.
 *
 * @param node the node's name, or null for the whole cluster
 * @param beginning the mean over the first {@link #interval}; likewise {@code middle} and {@code
 *     end}
 * @param drift the relative increase of the mean from the second fifth of the run to the last fifth
 * @param last the last known value
 */
record SoakSeries(
    Figure figure,
    String node,
    double beginning,
    double middle,
    double end,
    double least,
    double most,
    double drift,
    @JsonIgnore double last) {
  /** Number of parts that the run is divided into. The drift ignores the first part as warm-up. */
  private static final int PARTS = 5;

  private static final double INTERVAL_MAX_SECONDS = 60;

  /** The averaging interval for a run of this length, in seconds. */
  static double interval(double seconds) {
    return Math.min(INTERVAL_MAX_SECONDS, seconds / PARTS);
  }

  /**
   * Returns a metric's series for the whole cluster and for each node, where values are available.
   */
  static List<SoakSeries> of(List<SoakSample> samples, Figure figure) {
    List<SoakSeries> all = new ArrayList<>();
    if (samples.stream().anyMatch(sample -> sample.store().containsKey(figure))) {
      all.add(of(samples, figure, null, sample -> sample.store().get(figure)));
    }
    samples.stream()
        .flatMap(sample -> sample.nodes().keySet().stream())
        .distinct()
        .sorted()
        .map(node -> of(samples, figure, node, sample -> sample.nodes().get(node).get(figure)))
        .filter(series -> !Double.isNaN(series.last()))
        .forEach(all::add);
    return all;
  }

  private static SoakSeries of(
      List<SoakSample> samples, Figure figure, String node, Function<SoakSample, Double> quantity) {
    NavigableMap<Double, Double> bySecond = new TreeMap<>();
    for (SoakSample sample : samples) {
      Double value = quantity.apply(sample);
      if (value != null && !value.isNaN()) {
        bySecond.put(sample.seconds(), value);
      }
    }
    double end = samples.get(samples.size() - 1).seconds();
    double interval = interval(end);
    double part = end / PARTS;
    double drift = mean(bySecond, end - part, end) / mean(bySecond, part, 2 * part) - 1;
    Spread spread = Spread.of(bySecond.values(), Double::doubleValue);
    return new SoakSeries(
        figure,
        node,
        mean(bySecond, 0, interval),
        mean(bySecond, (end - interval) / 2, (end + interval) / 2),
        mean(bySecond, end - interval, end),
        spread.least(),
        spread.most(),
        Double.isFinite(drift) ? drift : Double.NaN,
        bySecond.isEmpty() ? Double.NaN : bySecond.lastEntry().getValue());
  }

  /**
   * Returns the mean of the values between the times {@code from} (exclusive) and {@code to}
   * (inclusive).
   */
  private static double mean(NavigableMap<Double, Double> bySecond, double from, double to) {
    return bySecond.subMap(from, false, to, true).values().stream()
        .mapToDouble(Double::doubleValue)
        .average()
        .orElse(Double.NaN);
  }
}
