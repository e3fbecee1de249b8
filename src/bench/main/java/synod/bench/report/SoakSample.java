package synod.bench.report;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import java.util.Map;

/**
 * One sample of a soak test.
 *
 * @param seconds the time since the workload started
 * @param store cluster-wide metrics for the interval since the previous sample
 * @param nodes the current metrics of each node, by node name; empty for a node that didn't respond
 */
public record SoakSample(
    double seconds,
    @JsonAnyGetter Map<Figure, Double> store,
    Map<String, Map<Figure, Double>> nodes) {}
