package synod.bench.report;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Time series of one figure, of one node or the whole cluster.
 *
 * @param node null for the whole cluster
 * @param seconds the samples' times, since the start of the load
 * @param values the values at those times; NaN if unknown
 */
record SoakSeries(Figure figure, String node, double[] seconds, double[] values) {
  /**
   * Number of parts that the run is divided into for the drift; the first part is ignored as
   * warm-up.
   */
  private static final int PARTS = 5;

  /** The series of all nodes, or the single one of the whole cluster. */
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
        .filter(SoakSeries::isKnown)
        .forEach(all::add);
    return all;
  }

  private static SoakSeries of(
      List<SoakSample> samples, Figure figure, String node, Function<SoakSample, Double> value) {
    return new SoakSeries(
        figure,
        node,
        samples.stream().mapToDouble(SoakSample::seconds).toArray(),
        samples.stream()
            .map(value)
            .mapToDouble(number -> number == null ? Double.NaN : number)
            .toArray());
  }

  private boolean isKnown() {
    return IntStream.range(0, values.length).anyMatch(i -> !Double.isNaN(values[i]));
  }

  /**
   * The mean over an interval; NaN if all values are unknown.
   *
   * @param from the start in seconds, exclusive
   * @param to the end in seconds, inclusive
   */
  double mean(double from, double to) {
    return IntStream.range(0, values.length)
        .filter(i -> seconds[i] > from && seconds[i] <= to)
        .mapToDouble(i -> values[i])
        .filter(value -> !Double.isNaN(value))
        .average()
        .orElse(Double.NaN);
  }

  /** Median, minimum and maximum over the whole run. */
  Results.Spread spread() {
    return Results.Spread.of(values);
  }

  /** The last known value; NaN if there is none. */
  double last() {
    return IntStream.iterate(values.length - 1, i -> i >= 0, i -> i - 1)
        .mapToDouble(i -> values[i])
        .filter(value -> !Double.isNaN(value))
        .findFirst()
        .orElse(Double.NaN);
  }

  /**
   * Relative increase of the mean from the second fifth of the time to the last; NaN if either is
   * unknown.
   */
  double drift() {
    double end = seconds[seconds.length - 1];
    double part = end / PARTS;
    double drift = mean(end - part, end) / mean(part, 2 * part) - 1;
    return Double.isFinite(drift) ? drift : Double.NaN;
  }
}
