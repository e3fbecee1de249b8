package synod.api.http.io;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import synod.paxos.Role;

/** Parses numbers, durations and roles in requests. Error messages name the parameter. */
public final class Parameters {
  /** The maximum duration, which is small enough to rule out overflow. */
  private static final Duration MAX_DURATION = Duration.ofDays(1000);

  private Parameters() {}

  /**
   * @param what the parameter's name in error messages
   * @throws Problem if the text isn't an integer within the bounds
   */
  public static long number(String what, String text, long smallest, long largest) {
    try {
      long number = Long.parseLong(text);
      if (number >= smallest && number <= largest) {
        return number;
      }
    } catch (NumberFormatException e) {
      throw Problem.invalid(what + " must be a whole number, not " + text);
    }
    throw Problem.invalid(
        what
            + (largest == Long.MAX_VALUE
                ? " must be at least " + smallest
                : " must lie between " + smallest + " and " + largest)
            + ", not "
            + text);
  }

  /**
   * Parses a duration as in the configuration files ({@code 500ms}, {@code 2s}, {@code 5 minutes})
   * or in ISO 8601 ({@code PT2S}), always with a unit and at most 1000 days.
   *
   * @throws Problem if the text has another form
   */
  public static Duration duration(String what, String text) {
    Duration duration;
    try {
      if (text.isEmpty() || Character.isDigit(text.charAt(text.length() - 1))) {
        throw new DateTimeException("unit missing");
      }
      duration =
          text.startsWith("P")
              ? Duration.parse(text)
              : ConfigFactory.parseMap(Map.of("duration", text)).getDuration("duration");
    } catch (DateTimeException | ConfigException e) {
      throw Problem.invalid(what + " must be a duration such as 500ms, 2s or 10m, not " + text);
    }
    if (duration.isNegative() || duration.compareTo(MAX_DURATION) > 0) {
      throw Problem.invalid(what + " must lie between 0 and 1000 days, not " + text);
    }
    return duration;
  }

  /**
   * @throws Problem if the text is not the label of a role
   */
  public static Role role(String what, String text) {
    List<String> labels = Stream.of(Role.values()).map(Role::label).toList();
    if (text == null || !labels.contains(text)) {
      throw Problem.invalid(what + " must be one of " + labels + ", not " + text);
    }
    return Role.values()[labels.indexOf(text)];
  }
}
