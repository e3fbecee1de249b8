package synod.checker;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import synod.checker.search.Budget;
import synod.checker.search.Interval;
import synod.checker.search.Minimizer;
import synod.checker.search.Model;
import synod.checker.search.Search;

/**
 * Checks the independent parts of a history, one per key, and explains the first part that is not
 * linearizable.
 *
 * @param parts the parts, in the order in which to check them
 * @param rows maps an {@link Interval#source()} to the operation's row in a report
 * @param timeUnit the unit of the times in the rows
 */
record PartChecker<S, O>(
    Model<S, O> model, List<Part<O>> parts, IntFunction<HistoryTable.Row> rows, String timeUnit) {
  private static final int SHOWN = 40;

  /** The operations on one key, and the name under which they are reported. */
  record Part<O>(String name, List<Interval<O>> operations) {}

  /**
   * Returns the verdict on a whole history.
   *
   * @param conflicts violations found by other checks of the same history
   */
  Verdict check(Budget budget, List<String> conflicts, List<String> notes) {
    List<String> violations = new ArrayList<>(conflicts);
    List<String> undecided = new ArrayList<>();
    long steps = 0;
    for (Part<O> part : parts) {
      Search<S, O> search = new Search<>(model, part.operations(), budget);
      Search.Linearizability answer = search.run();
      steps += search.steps();
      if (answer == Search.Linearizability.UNDECIDED) {
        undecided.add(part.name());
      } else if (answer == Search.Linearizability.VIOLATION) {
        Minimizer.Core<O> core = Minimizer.minimize(model, part.operations(), search);
        violations.add(0, explain(part.name(), core));
        break;
      }
    }
    Verdict.Status status = Verdict.Status.OK;
    String explanation = String.join("\n", violations);
    if (!violations.isEmpty()) {
      status = Verdict.Status.VIOLATION;
    } else if (!undecided.isEmpty()) {
      status = Verdict.Status.UNDECIDED;
      explanation =
          String.format(
              Locale.ROOT,
              "neither an order nor its impossibility was found within %,d steps and %,d configurations for %s",
              budget.steps(),
              budget.configurations(),
              String.join(", ", undecided));
    }
    List<Interval<O>> all = parts.stream().flatMap(part -> part.operations().stream()).toList();
    long open = all.stream().filter(each -> model.open(each.operation())).count();
    return new Verdict(status, explanation, all.size(), open, parts.size(), steps, notes);
  }

  private String explain(String part, Minimizer.Core<O> core) {
    List<Interval<O>> needed = core.needed();
    StringBuilder text = new StringBuilder(part).append(": no order explains ");
    text.append(needed.size() == 1 ? "this operation" : "these " + needed.size() + " operations");
    if (core.free() > 0) {
      String others = core.free() == 1 ? "1 more write" : "each of " + core.free() + " more writes";
      text.append(", even if " + others + " took effect at any time after its call, or never");
    }
    List<HistoryTable.Row> lines =
        needed.stream()
            .skip(Math.max(0, needed.size() - SHOWN))
            .map(each -> rows.apply(each.source()))
            .toList();
    text.append('\n').append(HistoryTable.of(lines, timeUnit));
    if (needed.size() > SHOWN) {
      String omitted = "\n  (the last %d; %,d earlier ones are left out)";
      text.append(String.format(Locale.ROOT, omitted, SHOWN, needed.size() - SHOWN));
    }
    return text.toString();
  }
}
