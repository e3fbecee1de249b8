package synod.bench.target;

import java.io.IOException;
import java.util.OptionalDouble;

/** A server's metrics, in Prometheus's text format. */
public record ServerMetrics(String text) {
  /**
   * Returns the sum of all values of a metric; empty if there are none.
   *
   * @param selector the metric's name, optionally followed by an opening brace and its leading
   *     labels
   */
  public OptionalDouble find(String selector) {
    String prefix = selector.contains("{") ? selector : selector + " ";
    return text.lines()
        .filter(line -> line.startsWith(prefix))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .reduce(Double::sum);
  }

  /**
   * Like {@link #find}, for a required metric.
   *
   * @throws IOException if the metric is missing
   */
  public double get(String selector) throws IOException {
    return find(selector).orElseThrow(() -> new IOException("there is no metric " + selector));
  }
}
