package synod.lab.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import synod.lab.history.Bytes;
import synod.lab.history.History;
import synod.lab.history.Invocation;
import synod.lab.history.Response;
import synod.lab.history.Seen;

/**
 * Infers outcomes of transactions whose client wasn't told any: if somebody saw a value that only
 * one of them wrote, then it took effect at that revision, and so did all of its puts. Its deletes
 * stay unknown, as they change nothing if their keys didn't exist.
 */
final class SeenTransactions {
  private record Value(Bytes key, Bytes value) {}

  /** The first operation that saw a value, and at which revision. */
  private record Sighting(long revision, History.Entry by) {}

  private SeenTransactions() {}

  /** The same operations in the same order, with what can be inferred. */
  static List<History.Entry> applyTo(List<History.Entry> entries) {
    if (entries.stream().noneMatch(SeenTransactions::isOpenPut)) {
      return entries;
    }
    Map<Long, Sighting> seen = sightings(entries);
    List<History.Entry> known = new ArrayList<>(entries.size());
    for (History.Entry entry : entries) {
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

  /** By transaction. */
  private static Map<Long, Sighting> sightings(List<History.Entry> entries) {
    Map<Value, History.Entry> writers = new HashMap<>();
    Set<Value> ambiguous = new HashSet<>();
    for (History.Entry entry : entries) {
      if (entry.operation() instanceof Invocation.Put put) {
        Value value = new Value(put.key(), put.value());
        if (writers.put(value, entry) != null) {
          ambiguous.add(value);
        }
      }
    }
    Map<Long, Sighting> found = new HashMap<>();
    for (History.Entry reader : entries) {
      Seen seen = KeyModel.Op.of(reader).seen();
      if (seen == null || seen.absent() || seen.modRevision() == Response.UNREPORTED) {
        continue;
      }
      Value value = new Value(reader.operation().key(), seen.value());
      History.Entry writer = ambiguous.contains(value) ? null : writers.get(value);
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
    Comparator<History.Entry> byReturn =
        Comparator.comparingLong(History.Entry::completedAt)
            .thenComparingLong(History.Entry::completeOrder);
    return byReturn.compare(one.by(), other.by()) <= 0 ? one : other;
  }

  private static boolean isOpenPut(History.Entry entry) {
    return entry.transaction() != History.ALONE
        && entry.open()
        && entry.operation() instanceof Invocation.Put;
  }
}
