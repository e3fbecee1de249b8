package synod.bench.report;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import java.util.Map;

/**
 * One sample of a soak test.
 *
 * @param seconds the time since the start of the load
 * @param store figures of the whole cluster, over the time since the previous sample
 * @param nodes figures of each node at that moment, by name; empty for a node that didn't answer
 */
public record SoakSample(
    double seconds,
    @JsonAnyGetter Map<Figure, Double> store,
    Map<String, Map<Figure, Double>> nodes) {}
