package synod.lab.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import synod.lab.search.Budget;
import synod.lab.search.Interval;
import synod.lab.search.Minimizer;
import synod.lab.search.Search;
import synod.lab.search.Subject;

/**
 * Checks the independent parts of a history, one per key, and explains the first part that is not
 * linearizable.
 */
final class PartChecker {
  private static final int SHOWN = 40;

  private PartChecker() {}

  /**
   * Returns the verdict on a whole history.
   *
   * @param conflicts violations found by other checks of the same history
   */
  static <S, O> Verdict check(
      Subject<S, O> subject, Budget budget, List<String> conflicts, List<String> notes) {
    List<String> violations = new ArrayList<>(conflicts);
    List<String> undecided = new ArrayList<>();
    long steps = 0;
    for (Subject.Part<O> part : subject.parts()) {
      Search<S, O> search = new Search<>(subject.model(), part.operations(), budget);
      Search.Answer answer = search.run();
      steps += search.steps();
      if (answer == Search.Answer.UNDECIDED) {
        undecided.add(part.name());
      } else if (answer == Search.Answer.VIOLATION) {
        Minimizer.Core<O> core = Minimizer.minimize(subject.model(), part.operations(), search);
        violations.add(0, explain(subject, part.name(), core));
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
    return new Verdict(
        status,
        explanation,
        subject.operations(),
        subject.openOperations(),
        subject.parts().size(),
        steps,
        notes);
  }

  private static <O> String explain(Subject<?, O> subject, String part, Minimizer.Core<O> core) {
    List<Interval<O>> needed = core.needed();
    StringBuilder text = new StringBuilder(part).append(": no order explains ");
    text.append(needed.size() == 1 ? "this operation" : "these " + needed.size() + " operations");
    if (core.free() > 0) {
      String others = core.free() == 1 ? "1 more write" : "each of " + core.free() + " more writes";
      text.append(", even if " + others + " took effect at any time after its call, or never");
    }
    List<Subject.Line> lines =
        needed.stream()
            .skip(Math.max(0, needed.size() - SHOWN))
            .map(each -> subject.lines().apply(each.source()))
            .toList();
    text.append('\n').append(HistoryTable.of(lines, subject.timeUnit()));
    if (needed.size() > SHOWN) {
      text.append(
          String.format(
              Locale.ROOT,
              "\n  (the last %d; %,d earlier ones are left out)",
              SHOWN,
              needed.size() - SHOWN));
    }
    return text.toString();
  }
}
