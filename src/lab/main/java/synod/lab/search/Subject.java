package synod.lab.search;

import java.util.List;
import java.util.function.IntFunction;

/**
 * The input of the checker: a history split into independent parts.
 *
 * @param parts the parts, in the order in which to check them
 * @param lines maps an {@link Interval#source()} to a description of the operation
 * @param timeUnit the unit of the times in the descriptions
 */
public record Subject<S, O>(
    Model<S, O> model, List<Part<O>> parts, IntFunction<Line> lines, String timeUnit) {

  /**
   * The operations on one key.
   *
   * @param name the name of this part in reports
   */
  public record Part<O>(String name, List<Interval<O>> operations) {}

  /**
   * The description of an operation in a report. {@code to} is empty if the operation never
   * returned.
   */
  public record Line(String from, String to, String process, String node, String text) {}

  public int operations() {
    return parts.stream().mapToInt(part -> part.operations().size()).sum();
  }

  public long openOperations() {
    return parts.stream()
        .flatMap(part -> part.operations().stream())
        .filter(interval -> model.open(interval.operation()))
        .count();
  }
}
