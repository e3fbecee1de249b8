package synod.bench.report;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.DoubleStream;
import synod.bench.load.Load;

/**
 * All measurements so far, with the reasons for missing ones. One thread adds results; any thread
 * may read at any time.
 */
public final class Results {
  private final List<Measurement> measurements = new ArrayList<>();
  private final List<String> shortfalls = new ArrayList<>();

  /** Median, minimum and maximum over several rounds. */
  public record Spread(double median, double least, double most) {
    /** The spread of these values, ignoring NaN. */
    public static Spread of(DoubleStream values) {
      double[] sorted = values.filter(value -> !Double.isNaN(value)).sorted().toArray();
      if (sorted.length == 0) {
        return new Spread(Double.NaN, Double.NaN, Double.NaN);
      }
      int middle = sorted.length / 2;
      double median =
          sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
      return new Spread(median, sorted[0], sorted[sorted.length - 1]);
    }

    static Spread of(double... values) {
      return of(Arrays.stream(values));
    }
  }

  public synchronized void add(Measurement measurement) {
    measurements.add(measurement);
  }

  /**
   * Marks the run as incomplete.
   *
   * @param why the reason, as a human-readable sentence
   */
  public synchronized void markIncomplete(String why) {
    shortfalls.add(why);
  }

  /** The reasons why the results are incomplete; empty if they are complete. */
  public synchronized List<String> shortfalls() {
    return List.copyOf(shortfalls);
  }

  public synchronized List<Measurement> measurements() {
    return List.copyOf(measurements);
  }

  Set<Load> loads() {
    return distinct(Measurement::load);
  }

  Set<String> targets() {
    return distinct(Measurement::target);
  }

  private <T> Set<T> distinct(Function<Measurement, T> of) {
    Set<T> distinct = new LinkedHashSet<>();
    measurements().forEach(measurement -> distinct.add(of.apply(measurement)));
    return distinct;
  }

  public List<Measurement> rounds(String target, Load load) {
    return measurements().stream()
        .filter(each -> each.target().equals(target) && each.load().equals(load))
        .toList();
  }

  public Spread spread(String target, Load load, Figure figure) {
    return Spread.of(rounds(target, load).stream().mapToDouble(each -> each.get(figure)));
  }

  /**
   * Compares two targets round by round, over the rounds that both completed, so that a temporary
   * slowdown of the machine affects both sides of a ratio.
   */
  Spread ratio(String target, String base, Load load, Figure figure) {
    List<Measurement> bases = rounds(base, load);
    return Spread.of(
        rounds(target, load).stream()
            .flatMapToDouble(
                mine ->
                    bases.stream()
                        .filter(other -> other.round() == mine.round())
                        .mapToDouble(other -> mine.get(figure) / other.get(figure)))
            .filter(Double::isFinite));
  }
}
