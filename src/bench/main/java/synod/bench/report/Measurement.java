package synod.bench.report;

import java.util.Map;
import synod.bench.load.Load;

/**
 * The result of one round of one workload on one target.
 *
 * @param round the round, starting at 1
 * @param figures the metrics whose values are available
 */
public record Measurement(String target, Load load, int round, Map<Figure, Double> figures) {
  double get(Figure figure) {
    return figures.getOrDefault(figure, Double.NaN);
  }
}
