package synod.checker;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.checker.history.Bytes;
import synod.checker.history.Invocation;
import synod.checker.history.OperationHistory;
import synod.checker.history.Response;

/**
 * Checks the store's revisions across keys, in one pass in real-time order. Every write creates its
 * own revision, and a revision belongs to a single key unless a transaction created it. Once a
 * revision has been created or seen, a write called later gets a higher revision, and a
 * linearizable read called later sees at least that revision.
 */
final class RevisionCheck {
  /**
   * For each revision, the first operation which reported that its key changed at that revision.
   */
  private final Map<Long, OperationHistory.Entry> witnesses = new HashMap<>();

  /** For each revision, the acknowledged write that created it. */
  private final Map<Long, OperationHistory.Entry> writers = new HashMap<>();

  /** For each key, the ids of the transactions that access the key. */
  private final Map<Bytes, Set<Long>> transactions = new HashMap<>();

  private final Map<Long, Reached> reachedAtCall = new HashMap<>();
  private Reached reached = new Reached(0, null);

  /** The highest revision reported so far, and the operation that reported it. */
  private record Reached(long revision, OperationHistory.@Nullable Entry by) {}

  /** Two operations whose outcomes contradict each other. */
  record Conflict(String what, OperationHistory.Entry one, OperationHistory.Entry other) {}

  /** Returns the first conflict, if any. */
  static Optional<Conflict> firstConflict(List<OperationHistory.Event> events) {
    RevisionCheck check = new RevisionCheck();
    events.stream()
        .map(OperationHistory.Event::entry)
        .filter(entry -> entry.transaction() != OperationHistory.ALONE)
        .forEach(check::addTransaction);
    return events.stream().map(check::conflict).flatMap(Optional::stream).findFirst();
  }

  private void addTransaction(OperationHistory.Entry entry) {
    transactions
        .computeIfAbsent(entry.operation().key(), key -> new HashSet<>())
        .add(entry.transaction());
  }

  private Optional<Conflict> conflict(OperationHistory.Event event) {
    OperationHistory.Entry entry = event.entry();
    if (event.invocation()) {
      reachedAtCall.put(entry.id(), reached);
      return Optional.empty();
    }
    Reached bound = requireNonNull(reachedAtCall.remove(entry.id()));
    Optional<Conflict> found = made(entry, bound).or(() -> read(entry, bound));
    for (long revision : revisionsOfKey(entry)) {
      OperationHistory.Entry witness = witnesses.putIfAbsent(revision, entry);
      if (found.isEmpty()
          && witness != null
          && !mayChangeTogether(witness.operation().key(), entry.operation().key())) {
        found = conflict("two keys changed at revision " + revision, witness, entry);
      }
      reach(revision, entry);
    }
    if (entry.outcome() instanceof Response.Read answer) {
      reach(answer.storeRevision(), entry);
    }
    return found;
  }

  private Optional<Conflict> made(OperationHistory.Entry entry, Reached bound) {
    if (!(entry.outcome() instanceof Response.Applied applied)) {
      return Optional.empty();
    }
    OperationHistory.Entry earlier = writers.putIfAbsent(applied.revision(), entry);
    if (earlier != null
        && (earlier.transaction() == OperationHistory.ALONE
            || earlier.transaction() != entry.transaction())) {
      return conflict("two writes made revision " + applied.revision(), earlier, entry);
    }
    if (applied.revision() <= bound.revision()) {
      String what = "a write made revision %d although revision %d was known before it began";
      return conflict(
          String.format(Locale.ROOT, what, applied.revision(), bound.revision()),
          requireNonNull(bound.by()),
          entry);
    }
    return Optional.empty();
  }

  private boolean mayChangeTogether(Bytes one, Bytes other) {
    return one.equals(other)
        || !Collections.disjoint(
            transactions.getOrDefault(one, Set.of()), transactions.getOrDefault(other, Set.of()));
  }

  private Optional<Conflict> read(OperationHistory.Entry entry, Reached bound) {
    boolean late =
        entry.operation() instanceof Invocation.Get
            && entry.outcome() instanceof Response.Read answer
            && answer.storeRevision() != Response.UNREPORTED
            && answer.storeRevision() < bound.revision();
    String what = "a read saw a store older than revision %d, which was known before it began";
    return late
        ? conflict(
            String.format(Locale.ROOT, what, bound.revision()), requireNonNull(bound.by()), entry)
        : Optional.empty();
  }

  /** Returns the revisions at which the key changed, according to the given operation. */
  private static List<Long> revisionsOfKey(OperationHistory.Entry entry) {
    List<Long> revisions = new ArrayList<>();
    if (entry.outcome() instanceof Response.Applied applied) {
      revisions.add(applied.revision());
      if (applied.previous() != null) {
        revisions.add(applied.previous().modRevision());
      }
    } else if (entry.outcome() instanceof Response.ConditionFailed failed) {
      revisions.add(failed.modRevision());
    } else if (entry.outcome() instanceof Response.Read answer) {
      revisions.add(answer.seen().modRevision());
    }
    revisions.removeIf(revision -> revision <= 0);
    return revisions;
  }

  private void reach(long revision, OperationHistory.Entry by) {
    if (revision > reached.revision()) {
      reached = new Reached(revision, by);
    }
  }

  static Optional<Conflict> conflict(
      String what, OperationHistory.Entry one, OperationHistory.Entry other) {
    return Optional.of(new Conflict(what, one, other));
  }
}
