package synod.torture.etcd;

import com.google.protobuf.Message;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The checker's result: what was checked and which rules were violated. */
final class Findings {
  private final Map<String, Long> checked = new TreeMap<>();
  private final Map<String, Long> broken = new LinkedHashMap<>();
  private final Map<String, String> examples = new HashMap<>();

  void count(String what) {
    count(what, 1);
  }

  void count(String what, long number) {
    checked.merge(what, number, Long::sum);
  }

  /**
   * Records a violation unless the condition holds, and returns the condition.
   *
   * @param evidence printed for the first violation of each rule
   */
  boolean require(boolean condition, String violation, Object... evidence) {
    if (!condition && broken.merge(violation, 1L, Long::sum) == 1) {
      examples.put(
          violation, Arrays.stream(evidence).map(Findings::text).collect(Collectors.joining(" ")));
    }
    return condition;
  }

  private static String text(Object evidence) {
    return evidence instanceof Message message
        ? Observation.show(message)
        : String.valueOf(evidence);
  }

  /** Returns the number of items checked in each category. */
  Map<String, Long> checked() {
    return Collections.unmodifiableMap(checked);
  }

  /**
   * Returns one line for each violated rule, with the first example of the violation. The list is
   * empty if the history is correct.
   */
  List<String> problems() {
    return broken.entrySet().stream()
        .map(
            rule ->
                "%s (%d times), first: %s"
                    .formatted(rule.getKey(), rule.getValue(), examples.get(rule.getKey())))
        .toList();
  }
}
