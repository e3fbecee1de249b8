package synod.benchmarks;

import java.util.List;

/**
 * Validates options. Each check throws an {@link IllegalArgumentException} that names the option.
 */
final class Checks {
  static final int NODES_MAX = 9;
  static final int OUTSTANDING_MAX = 100_000;

  private Checks() {}

  static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }

  static void atLeast(String option, int value, int least) {
    require(value >= least, option + ": at least " + least + ", not " + value);
  }

  static void inRange(String option, int value, int least, int most) {
    require(
        value >= least && value <= most,
        "%s: from %d to %d, not %d".formatted(option, least, most, value));
  }

  static void oneOf(String option, String value, String... choices) {
    require(
        List.of(choices).contains(value),
        "%s: one of %s, not \"%s\"".formatted(option, String.join(", ", choices), value));
  }
}
