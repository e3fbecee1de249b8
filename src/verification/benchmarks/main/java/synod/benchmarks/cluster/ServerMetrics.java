package synod.benchmarks.cluster;

import java.io.IOException;

/** A server's metrics, in Prometheus's text format. */
public record ServerMetrics(String text) {
  /**
   * Returns the value of a metric that has no labels.
   *
   * @throws IOException if the metric is missing
   */
  public double get(String name) throws IOException {
    return text.lines()
        .filter(line -> line.startsWith(name + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1)))
        .findFirst()
        .orElseThrow(() -> new IOException("there is no metric " + name));
  }
}
