package synod.checker;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import synod.checker.history.Bytes;
import synod.checker.history.Invocation;
import synod.checker.history.OperationHistory;
import synod.checker.history.Response;
import synod.checker.search.Budget;
import synod.checker.search.Interval;

/**
 * Checks a history of a key-value store with revisions. Each key's operations must be linearizable.
 * An operation with an unknown outcome may take effect at any time after its call, or never.
 * Revisions must be unique and increase over time across keys ({@link RevisionCheck}). Stale reads
 * must have seen a state that existed earlier ({@link StaleReadCheck}).
 *
 * <p>A history is linearizable if and only if the subhistory of every key is linearizable. A
 * transaction is checked as one operation per key. All of these operations take effect at the
 * revision reported to the client, and a read that reports the store's revision must have seen all
 * of them or none. The revision and prefix checks use only reported revisions. They do not test
 * whether writes with unknown outcomes imply consistent revisions across keys. Thread-safe.
 */
public final class LinearizabilityChecker {
  private LinearizabilityChecker() {}

  /** Checks a history with the default budget. */
  public static Verdict check(OperationHistory history) {
    return check(history, Budget.DEFAULT);
  }

  /** Checks a history. The budget applies to each key separately. */
  public static Verdict check(OperationHistory history, Budget budget) {
    List<OperationHistory.Entry> entries = SeenTransactions.applyTo(history.entries());
    List<OperationHistory.Event> events = OperationHistory.events(entries);
    long origin = events.isEmpty() ? 0 : events.get(0).entry().invokedAt();

    List<String> conflicts = new ArrayList<>();
    RevisionCheck.firstConflict(events).ifPresent(c -> conflicts.add(describe(c, origin)));
    StaleReadCheck.firstConflict(entries).ifPresent(c -> conflicts.add(describe(c, origin)));
    return byKey(entries, events, origin).check(budget, conflicts, history.notes());
  }

  private static PartChecker<KeyState, KeyModel.Op> byKey(
      List<OperationHistory.Entry> entries, List<OperationHistory.Event> events, long origin) {
    Map<Long, Integer> calls = new HashMap<>();
    Map<Long, Integer> ends = new HashMap<>();
    for (int place = 0; place < events.size(); place++) {
      OperationHistory.Event event = events.get(place);
      (event.invocation() ? calls : ends).put(event.entry().id(), place);
    }
    Map<Bytes, List<Interval<KeyModel.Op>>> keys = new LinkedHashMap<>();
    for (OperationHistory.Entry entry : entries) {
      if (constrains(entry)) {
        int end = entry.open() ? Interval.OPEN : requireNonNull(ends.get(entry.id()));
        keys.computeIfAbsent(entry.operation().key(), key -> new ArrayList<>())
            .add(
                new Interval<>(
                    KeyModel.Op.of(entry),
                    requireNonNull(calls.get(entry.id())),
                    end,
                    (int) entry.id()));
      }
    }
    List<PartChecker.Part<KeyModel.Op>> parts = new ArrayList<>();
    keys.forEach((key, operations) -> parts.add(new PartChecker.Part<>("key " + key, operations)));
    return new PartChecker<>(
        new KeyModel(), parts, id -> HistoryTable.row(entries.get(id), origin, ""), "s");
  }

  /** Returns whether the operation takes part in the linearization of its key. */
  private static boolean constrains(OperationHistory.Entry entry) {
    boolean lostRead = entry.open() && entry.operation() instanceof Invocation.Get;
    return !(entry.outcome() instanceof Response.Refused)
        && !(entry.operation() instanceof Invocation.StaleGet)
        && !lostRead;
  }

  private static String describe(RevisionCheck.Conflict conflict, long origin) {
    List<HistoryTable.Row> lines =
        Stream.of(conflict.one(), conflict.other())
            .distinct()
            .sorted(Comparator.comparingLong(OperationHistory.Entry::invokedAt))
            .map(entry -> HistoryTable.row(entry, origin, "key " + entry.operation().key() + ": "))
            .toList();
    return conflict.what() + "\n" + HistoryTable.of(lines, "s");
  }
}
