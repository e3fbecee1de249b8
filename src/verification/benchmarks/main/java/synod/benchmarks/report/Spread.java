package synod.benchmarks.report;

import java.util.Collection;
import java.util.function.ToDoubleFunction;

/** The median, minimum and maximum of several measurements; all NaN if there are none. */
public record Spread(double median, double least, double most) {
  /**
   * Returns the median, minimum and maximum of one metric over the given measurements, ignoring
   * values that aren't finite.
   */
  static <T> Spread of(Collection<T> measurements, ToDoubleFunction<T> quantity) {
    double[] sorted =
        measurements.stream().mapToDouble(quantity).filter(Double::isFinite).sorted().toArray();
    if (sorted.length == 0) {
      return new Spread(Double.NaN, Double.NaN, Double.NaN);
    }
    double median = (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    return new Spread(median, sorted[0], sorted[sorted.length - 1]);
  }

  /** Formats the minimum and maximum, as in {@code 1 to 5}. */
  String range(int decimals) {
    return MeasurementReport.number(least, decimals)
        + " to "
        + MeasurementReport.number(most, decimals);
  }
}
