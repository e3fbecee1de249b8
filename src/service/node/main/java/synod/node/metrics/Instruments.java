package synod.node.metrics;

import io.prometheus.metrics.config.PrometheusProperties;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;

/** Returns builders for counters and histograms, with the settings that all of them share. */
public final class Instruments {
  /**
   * The settings for every collector. The client would otherwise read system properties and the
   * environment, where the settings of an application could change the buckets of its embedded
   * replica.
   */
  public static final PrometheusProperties DEFAULTS = PrometheusProperties.builder().build();

  private Instruments() {}

  /** A counter. Its name gets the suffix {@code _total}. */
  public static Counter.Builder counter(String name, String help) {
    return Counter.builder(DEFAULTS).name(name).help(help).withoutExemplars();
  }

  /** A histogram whose buckets have the given inclusive upper bounds. */
  public static Histogram.Builder histogram(String name, String help, double... bounds) {
    return Histogram.builder(DEFAULTS)
        .name(name)
        .help(help)
        .classicOnly()
        .classicUpperBounds(bounds)
        .withoutExemplars();
  }

  /** A histogram of seconds, from the duration of a fast fsync to beyond typical timeouts. */
  public static Histogram.Builder durations(String name, String help) {
    return histogram(
        name, help, .00025, .0005, .001, .002, .005, .01, .025, .05, .1, .25, .5, 1, 2, 5);
  }
}
