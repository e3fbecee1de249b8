package synod.bench.load;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * The weighted mix of operations in a workload.
 *
 * @param weights non-negative weights, at least one of them positive
 */
public record Mix(Map<OperationKind, Integer> weights) {
  public Mix {
    weights = Map.copyOf(weights);
  }

  public static Mix of(OperationKind kind) {
    return new Mix(Map.of(kind, 1));
  }

  /**
   * Parses the form {@code get:90,put:10}.
   *
   * @throws IllegalArgumentException naming the error
   */
  public static Mix parse(String text) {
    Map<OperationKind, Integer> weights = new EnumMap<>(OperationKind.class);
    for (String part : text.split(",", -1)) {
      String[] words = part.split(":", -1);
      OperationKind kind = kind(words[0]);
      if (words.length != 2 || !words[1].matches("\\d{1,6}")) {
        throw new IllegalArgumentException(
            "\"" + part + "\" is not an operation with its weight, as in get:90");
      }
      if (weights.put(kind, Integer.parseInt(words[1])) != null) {
        throw new IllegalArgumentException(kind.label() + " is listed twice");
      }
    }
    if (weights.values().stream().allMatch(weight -> weight == 0)) {
      throw new IllegalArgumentException("all weights are 0");
    }
    return new Mix(weights);
  }

  /**
   * @throws IllegalArgumentException if there is no such kind; the message lists the kinds
   */
  public static OperationKind kind(String label) {
    return Arrays.stream(OperationKind.values())
        .filter(kind -> kind.label().equals(label))
        .findAny()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "unknown operation \"" + label + "\": expected put, get, delete or txn"));
  }

  OperationKind pick(SplittableRandom random) {
    if (weights.size() == 1) {
      return weights.keySet().iterator().next();
    }
    int sum = 0;
    for (int weight : weights.values()) {
      sum += weight;
    }
    int left = random.nextInt(sum);
    for (OperationKind kind : OperationKind.values()) {
      left -= weights.getOrDefault(kind, 0);
      if (left < 0) {
        return kind;
      }
    }
    throw new IllegalStateException("weights of " + this);
  }
}
