package synod.checker.search;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Reduces a key's history to a small part that is still not linearizable. Simply dropping a write
 * would be unsound, because a read may have seen it. Every reduction is therefore a relaxation,
 * which can only permit more linearizations:
 *
 * <ul>
 *   <li>operations that follow a write in every possible linearization are checked separately;
 *   <li>the history is truncated at a point in time, and operations in flight at that point get an
 *       unknown outcome;
 *   <li>an observation is dropped;
 *   <li>a write's outcome becomes unknown, so that it may take effect at any time after its call,
 *       or never.
 * </ul>
 *
 * <p>If the reduced history is not linearizable, neither is the original.
 */
public final class Minimizer<S, O> {
  private static final int CONFIGURATIONS = 200_000;
  private static final long STEPS_EACH = 50_000;
  private static final long STEPS_IN_ALL = 1_000_000;

  private final Model<S, O> model;
  private final S initial;
  private final long stepsEach;
  private long stepsLeft;

  private Minimizer(Model<S, O> model, S initial, long stepsTaken) {
    this.model = model;
    this.initial = initial;
    this.stepsEach = Math.max(STEPS_EACH, 2 * stepsTaken);
    this.stepsLeft = Math.max(STEPS_IN_ALL, 2 * stepsTaken);
  }

  /**
   * A minimal subset of a history that is not linearizable.
   *
   * @param needed operations whose outcomes contradict each other, in the order of their calls
   * @param free the number of additional operations that may or may not take effect, at any time
   *     after their call
   */
  public record Core<O>(List<Interval<O>> needed, int free) {}

  /**
   * Reduces operations for which the given search found a violation to a minimal counterexample.
   */
  public static <S, O> Core<O> minimize(
      Model<S, O> model, List<Interval<O>> operations, Search<S, O> search) {
    Minimizer<S, O> whole = new Minimizer<>(model, model.initial(), search.steps());
    List<Interval<O>> prefix = whole.upTo(search.furthest(), operations);
    List<Interval<O>> latestFirst =
        prefix.stream()
            .filter(each -> model.after(each, List.of()).isPresent())
            .sorted(Comparator.<Interval<O>>comparingInt(Interval::end).reversed())
            .toList();
    for (int back = 1; back <= latestFirst.size(); back *= 2) {
      Interval<O> first = latestFirst.get(back - 1);
      Model.Continuation<S, O> rest = model.after(first, prefix).orElseThrow();
      Minimizer<S, O> part = new Minimizer<>(model, rest.state(), 0);
      if (part.violates(rest.operations())) {
        return part.core(Optional.of(first), rest.operations());
      }
    }
    return whole.core(Optional.empty(), whole.violates(prefix) ? prefix : operations);
  }

  private Core<O> core(Optional<Interval<O>> first, List<Interval<O>> operations) {
    List<Interval<O>> left = shortestPrefix(operations);
    int chunk = Math.max(1, known(left).size() / 2);
    boolean done = false;
    while (!done) {
      int before = known(left).size();
      left = forgetInChunks(left, chunk);
      done = chunk == 1 && known(left).size() == before;
      chunk = Math.max(1, chunk / 2);
    }
    List<Interval<O>> needed = new ArrayList<>(known(left));
    int free = left.size() - needed.size();
    first.ifPresent(needed::add);
    needed.sort(Comparator.comparingInt(Interval::call));
    return new Core<>(needed, free);
  }

  private List<Interval<O>> known(List<Interval<O>> operations) {
    return operations.stream().filter(each -> !model.open(each.operation())).toList();
  }

  /** The shortest prefix of the history that cannot be linearized. */
  private List<Interval<O>> shortestPrefix(List<Interval<O>> operations) {
    int[] ends = known(operations).stream().mapToInt(Interval::end).sorted().toArray();
    List<Interval<O>> shortest = operations;
    int low = 0;
    int high = ends.length - 1;
    while (low < high) {
      int middle = (low + high) >>> 1;
      List<Interval<O>> prefix = prefix(operations, ends[middle]);
      if (violates(prefix)) {
        shortest = prefix;
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return shortest;
  }

  /**
   * Returns the shortest prefix of the history in which every operation called before the given
   * position has returned.
   */
  private List<Interval<O>> upTo(int place, List<Interval<O>> operations) {
    int until =
        known(operations).stream()
            .filter(each -> each.call() < place)
            .mapToInt(Interval::end)
            .max()
            .orElse(place);
    return prefix(operations, until);
  }

  private List<Interval<O>> prefix(List<Interval<O>> operations, int until) {
    List<Interval<O>> prefix = new ArrayList<>();
    for (Interval<O> each : operations) {
      if (each.call() < until) {
        if (each.end() <= until || model.open(each.operation())) {
          prefix.add(each);
        } else {
          addWithoutOutcome(each, prefix);
        }
      }
    }
    return prefix;
  }

  private void addWithoutOutcome(Interval<O> interval, List<Interval<O>> to) {
    O unknown = model.withoutOutcome(interval.operation());
    if (unknown != null) {
      to.add(new Interval<>(unknown, interval.call(), Interval.OPEN, interval.source()));
    }
  }

  private List<Interval<O>> forgetInChunks(List<Interval<O>> operations, int chunk) {
    List<Interval<O>> left = operations;
    List<Interval<O>> known = known(operations);
    for (int from = 0; from < known.size(); from += chunk) {
      List<Interval<O>> out = known.subList(from, Math.min(known.size(), from + chunk));
      List<Interval<O>> attempt = new ArrayList<>(left);
      attempt.removeAll(out);
      out.forEach(each -> addWithoutOutcome(each, attempt));
      if (violates(attempt)) {
        left = attempt;
      }
    }
    return left;
  }

  /** Whether these operations are proven not linearizable; false if the budget is exhausted. */
  private boolean violates(List<Interval<O>> operations) {
    if (stepsLeft <= 0) {
      return false;
    }
    Search<S, O> search =
        new Search<>(model, initial, operations, new Budget(stepsEach, CONFIGURATIONS));
    Search.Linearizability answer = search.run();
    stepsLeft -= search.steps();
    return answer == Search.Linearizability.VIOLATION;
  }
}
