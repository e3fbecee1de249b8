package synod.checker;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import synod.checker.history.Bytes;
import synod.checker.history.Invocation;
import synod.checker.history.ObservedKey;
import synod.checker.history.OperationHistory;
import synod.checker.history.Response;

/**
 * Infers the outcomes of transactions that received no response. Suppose that an operation saw a
 * value at some revision, and only one such transaction wrote that value. Then all puts of the
 * transaction took effect at that revision. The outcomes of its deletes remain unknown, because
 * deleting an absent key changes nothing.
 */
final class SeenTransactions {
  private record Value(Bytes key, Bytes value) {}

  /** The first operation that saw a value, and the revision at which it saw the value. */
  private record Sighting(long revision, OperationHistory.Entry by) {}

  private SeenTransactions() {}

  /** Returns the same operations in the same order, with the inferred outcomes filled in. */
  static List<OperationHistory.Entry> applyTo(List<OperationHistory.Entry> entries) {
    if (entries.stream().noneMatch(SeenTransactions::isOpenPut)) {
      return entries;
    }
    Map<Long, Sighting> seen = sightings(entries);
    List<OperationHistory.Entry> known = new ArrayList<>(entries.size());
    for (OperationHistory.Entry entry : entries) {
      Sighting sighting = isOpenPut(entry) ? seen.get(entry.transaction()) : null;
      known.add(
          sighting == null
              ? entry
              : entry.completed(
                  new Response.Applied(sighting.revision()),
                  sighting.by().completedAt(),
                  sighting.by().completeOrder()));
    }
    return known;
  }

  /** Maps the id of each transaction to the first operation that saw one of its values. */
  private static Map<Long, Sighting> sightings(List<OperationHistory.Entry> entries) {
    Map<Value, OperationHistory.Entry> writers = new HashMap<>();
    Set<Value> ambiguous = new HashSet<>();
    for (OperationHistory.Entry entry : entries) {
      if (entry.operation() instanceof Invocation.Put put) {
        Value value = new Value(put.key(), put.value());
        if (writers.put(value, entry) != null) {
          ambiguous.add(value);
        }
      }
    }
    Map<Long, Sighting> found = new HashMap<>();
    for (OperationHistory.Entry reader : entries) {
      ObservedKey seen = KeyModel.Op.of(reader).seen();
      if (seen == null || seen.absent() || seen.modRevision() == Response.UNREPORTED) {
        continue;
      }
      Value value = new Value(reader.operation().key(), requireNonNull(seen.value()));
      OperationHistory.Entry writer = ambiguous.contains(value) ? null : writers.get(value);
      if (writer != null && isOpenPut(writer) && writer.invokedAt() < reader.completedAt()) {
        found.merge(
            writer.transaction(),
            new Sighting(seen.modRevision(), reader),
            SeenTransactions::earlier);
      }
    }
    return found;
  }

  private static Sighting earlier(Sighting one, Sighting other) {
    Comparator<OperationHistory.Entry> byReturn =
        Comparator.comparingLong(OperationHistory.Entry::completedAt)
            .thenComparingLong(OperationHistory.Entry::completeOrder);
    return byReturn.compare(one.by(), other.by()) <= 0 ? one : other;
  }

  private static boolean isOpenPut(OperationHistory.Entry entry) {
    return entry.transaction() != OperationHistory.ALONE
        && entry.open()
        && entry.operation() instanceof Invocation.Put;
  }
}
