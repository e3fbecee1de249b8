package synod.checker;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import synod.checker.history.Bytes;
import synod.checker.history.Invocation;
import synod.checker.history.Invocation.Condition;
import synod.checker.history.ObservedKey;
import synod.checker.history.OperationHistory;
import synod.checker.history.Response;
import synod.checker.search.Interval;
import synod.checker.search.Model;

/**
 * Checks tiny single-key histories for linearizability by exhaustive search. The search tries every
 * order, every subset of the operations with an unknown outcome, and every revision that those
 * operations may have created. The search is independent of the real checker: it uses concrete
 * states and prunes only impossible outcomes.
 */
final class BruteForce {
  private BruteForce() {}

  /** Whether these operations, all on one key, are linearizable. */
  static boolean linearizable(List<OperationHistory.Entry> entries) {
    long highest = 0;
    for (OperationHistory.Entry entry : entries) {
      highest = Math.max(highest, highestRevision(entry));
    }
    List<Timed<OperationHistory.Entry>> operations = new ArrayList<>();
    entries.stream()
        .filter(entry -> !(entry.outcome() instanceof Response.Refused))
        .forEach(entry -> operations.add(timed(entry)));
    long bound = highest + entries.size() + 1;
    return search(operations, new Key(null, 0), (key, entry) -> key.after(entry, bound));
  }

  /**
   * Whether the operations are linearizable under a model that uses concrete states rather than
   * sets of states.
   */
  static <S, O> boolean linearizable(Model<S, O> model, List<Interval<O>> intervals) {
    List<Timed<O>> operations =
        intervals.stream()
            .map(
                each ->
                    new Timed<>(
                        each.operation(),
                        each.call(),
                        0,
                        each.end(),
                        0,
                        model.open(each.operation())))
            .toList();
    return search(
        operations,
        model.initial(),
        (state, operation) -> {
          S after = model.step(state, operation);
          return after == null ? List.of() : List.of(after);
        });
  }

  private record Timed<O>(
      O operation, long call, long callOrder, long end, long endOrder, boolean open) {
    boolean endsBeforeCallOf(Timed<O> other) {
      return !open && (end < other.call || end == other.call && endOrder < other.callOrder);
    }
  }

  private static Timed<OperationHistory.Entry> timed(OperationHistory.Entry entry) {
    return new Timed<>(
        entry,
        entry.invokedAt(),
        entry.invokeOrder(),
        entry.completedAt(),
        entry.completeOrder(),
        entry.open());
  }

  private static <S, O> boolean search(
      List<Timed<O>> left, S state, BiFunction<S, O, List<S>> step) {
    if (left.stream().allMatch(Timed::open)) {
      return true;
    }
    for (Timed<O> next : left) {
      if (left.stream().noneMatch(other -> other.endsBeforeCallOf(next))) {
        List<Timed<O>> rest = new ArrayList<>(left);
        rest.remove(next);
        for (S after : step.apply(state, next.operation())) {
          if (search(rest, after, step)) {
            return true;
          }
        }
      }
    }
    return false;
  }

  private static long highestRevision(OperationHistory.Entry entry) {
    long condition = entry.operation().condition().revision();
    if (entry.outcome() instanceof Response.Applied applied) {
      return Math.max(condition, applied.revision());
    }
    if (entry.outcome() instanceof Response.Read read) {
      return Math.max(condition, read.seen().modRevision());
    }
    return entry.outcome() instanceof Response.ConditionFailed failed
        ? Math.max(condition, failed.modRevision())
        : condition;
  }

  /**
   * The state of the key.
   *
   * @param value null if absent
   * @param revision the revision of the key's latest change, which may be a deletion
   */
  private record Key(Bytes value, long revision) {
    List<Key> after(OperationHistory.Entry entry, long bound) {
      Response outcome = entry.outcome();
      boolean holds = holds(entry.operation().condition());
      boolean changes = holds && (entry.operation() instanceof Invocation.Put || value != null);
      Bytes written = entry.operation() instanceof Invocation.Put put ? put.value() : null;
      if (entry.open()) {
        List<Key> all = new ArrayList<>();
        if (changes && !(entry.operation() instanceof Invocation.Get)) {
          for (long made = revision + 1; made <= bound; made++) {
            all.add(new Key(written, made));
          }
        }
        return all;
      }
      if (outcome instanceof Response.Applied applied) {
        boolean right =
            changes
                && applied.revision() > revision
                && (applied.previous() == null || isAsSeen(applied.previous()));
        return right ? List.of(new Key(written, applied.revision())) : List.of();
      }
      boolean right;
      if (outcome instanceof Response.Read read) {
        right = isAsSeen(read.seen());
      } else if (outcome instanceof Response.ConditionFailed failed) {
        long reported = failed.modRevision();
        right =
            !holds
                && (reported == Response.UNREPORTED || reported == (value == null ? 0 : revision));
      } else {
        right = value == null;
      }
      return right ? List.of(this) : List.of();
    }

    private boolean isAsSeen(ObservedKey seen) {
      if (value == null || seen.absent()) {
        return value == null && seen.absent();
      }
      boolean sameRevision =
          seen.modRevision() == Response.UNREPORTED || seen.modRevision() == revision;
      return value.equals(seen.value()) && sameRevision;
    }

    private boolean holds(Condition condition) {
      if (condition.kind() == Condition.Kind.MOD_REVISION) {
        return value != null && revision == condition.revision();
      }
      if (condition.equals(Condition.ABSENT)) {
        return value == null;
      }
      return condition.equals(Condition.NONE) || value != null;
    }
  }
}
