package synod.bench.report;

import java.util.Map;

/**
 * One sample of a soak test.
 *
 * @param seconds the time since the start of the load
 * @param store figures of the whole cluster, over the time since the previous sample
 * @param nodes figures of each node at that moment, by name; a node that didn't answer is missing
 */
public record SoakSample(
    double seconds, Map<Figure, Double> store, Map<String, Map<Figure, Double>> nodes) {
  public SoakSample {
    store = Map.copyOf(store);
  }
}
