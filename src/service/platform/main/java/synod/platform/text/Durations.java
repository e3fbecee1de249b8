package synod.platform.text;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats durations in Go's syntax, such as {@code 500ms} and {@code 1h30m}. */
public final class Durations {
  /** One part of a duration, such as 30m or 0.5h. */
  private static final Pattern PART = Pattern.compile("(\\d+\\.?\\d*|\\.\\d+)(ns|us|µs|ms|s|m|h)");

  private static final Map<String, Double> NANOS =
      Map.of("ns", 1.0, "us", 1e3, "µs", 1e3, "ms", 1e6, "s", 1e9, "m", 60e9, "h", 3_600e9);

  private Durations() {}

  /**
   * Returns the sum of the text's parts, but at most {@link Long#MAX_VALUE} nanoseconds (292
   * years); empty if the text is malformed. Only {@code 0} needs no unit.
   */
  public static Optional<Duration> parse(String text) {
    Matcher part = PART.matcher(text);
    double nanos = 0;
    for (int at = 0; at < text.length() && !text.equals("0"); at = part.end()) {
      if (!part.region(at, text.length()).lookingAt()) {
        return Optional.empty();
      }
      nanos += Double.parseDouble(part.group(1)) * requireNonNull(NANOS.get(part.group(2)));
    }
    return Optional.of(Duration.ofNanos((long) nanos));
  }

  /** Formats whole seconds or milliseconds, in a form that options and requests accept. */
  public static String text(Duration duration) {
    return duration.toMillis() % 1000 == 0
        ? duration.toSeconds() + "s"
        : duration.toMillis() + "ms";
  }

  /** Formats a duration for a person, as in {@code 500 ms}, {@code 1.8 s} and {@code 10 s}. */
  public static String readable(Duration duration) {
    long millis = duration.toMillis();
    if (millis < 1000) {
      return millis + " ms";
    }
    long tenths = (millis + 50) / 100;
    return tenths / 10 + (tenths % 10 == 0 ? "" : "." + tenths % 10) + " s";
  }
}
