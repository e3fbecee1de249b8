package synod.checker;

import static java.util.Objects.requireNonNull;
import static synod.checker.RevisionCheck.conflict;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.checker.RevisionCheck.Conflict;
import synod.checker.history.Bytes;
import synod.checker.history.Invocation;
import synod.checker.history.ObservedKey;
import synod.checker.history.OperationHistory;
import synod.checker.history.Response;

/**
 * Checks stale reads and reads that report the store's revision. A stale read may see any earlier
 * state that actually existed, but none older than its {@code min-revision}. A read that reports
 * the store's revision must have seen the key as it was at that revision. Stale reads are not part
 * of the linearization.
 */
final class StaleReadCheck {
  private final Map<Bytes, KeyHistory> keys = new HashMap<>();

  /** Everything that the operations reveal about one key. */
  private static final class KeyHistory {
    final TreeMap<Long, Version> versions = new TreeMap<>();
    final List<OperationHistory.Entry> open = new ArrayList<>();
    final Map<Long, OperationHistory.Entry> made = new HashMap<>();
  }

  /**
   * One version of a key.
   *
   * @param value the value, or null if the key was deleted
   * @param by the operation that reported the version
   */
  private record Version(@Nullable Bytes value, OperationHistory.Entry by) {}

  private StaleReadCheck() {}

  /** Returns the first conflict, if any. */
  static Optional<Conflict> firstConflict(List<OperationHistory.Entry> entries) {
    StaleReadCheck check = new StaleReadCheck();
    return entries.stream()
        .map(check::learn)
        .flatMap(Optional::stream)
        .findFirst()
        .or(() -> entries.stream().map(check::evaluate).flatMap(Optional::stream).findFirst());
  }

  private Optional<Conflict> learn(OperationHistory.Entry entry) {
    KeyHistory key = keys.computeIfAbsent(entry.operation().key(), any -> new KeyHistory());
    if (entry.open()) {
      key.open.add(entry);
    } else if (entry.outcome() instanceof Response.Applied applied) {
      key.made.put(applied.revision(), entry);
      Bytes value = entry.operation() instanceof Invocation.Put put ? put.value() : null;
      Optional<Conflict> conflict = learn(key, applied.revision(), value, entry);
      return conflict.isPresent() || applied.previous() == null
          ? conflict
          : learn(key, applied.previous(), entry);
    } else if (entry.outcome() instanceof Response.Read read) {
      return learn(key, read.seen(), entry);
    }
    return Optional.empty();
  }

  private static Optional<Conflict> learn(
      KeyHistory key, ObservedKey seen, OperationHistory.Entry by) {
    return seen.modRevision() > 0
        ? learn(key, seen.modRevision(), seen.value(), by)
        : Optional.empty();
  }

  private static Optional<Conflict> learn(
      KeyHistory key, long revision, @Nullable Bytes value, OperationHistory.Entry by) {
    Version known = key.versions.putIfAbsent(revision, new Version(value, by));
    return known == null || Objects.equals(value, known.value())
        ? Optional.empty()
        : conflict("two different changes at revision " + revision, known.by(), by);
  }

  private Optional<Conflict> evaluate(OperationHistory.Entry entry) {
    if (!(entry.outcome() instanceof Response.Read read)) {
      return Optional.empty();
    }
    KeyHistory key = requireNonNull(keys.get(entry.operation().key()));
    long asked = entry.operation() instanceof Invocation.StaleGet stale ? stale.minRevision() : 0;
    long reported = read.storeRevision();
    if (reported != Response.UNREPORTED
        && (reported < asked || reported < read.seen().modRevision())) {
      return conflict(
          "a read saw a store at revision " + reported + " that is impossible", entry, entry);
    }
    if (entry.operation() instanceof Invocation.StaleGet && !exists(key, read.seen(), entry)) {
      return conflict("a stale read saw a state that was never written", entry, entry);
    }
    return missed(key, read, Math.max(asked, reported), entry);
  }

  private static boolean exists(KeyHistory key, ObservedKey seen, OperationHistory.Entry reader) {
    if (seen.absent()) {
      return true;
    }
    OperationHistory.Entry maker = key.made.get(seen.modRevision());
    if (maker != null) {
      // Only the timing needs checking here, because the value was checked when the key's versions
      // were collected.
      return begunBefore(maker, reader);
    }
    boolean unreported = seen.modRevision() == Response.UNREPORTED;
    return key.open.stream().anyMatch(open -> mayHaveWritten(open, seen.value(), reader))
        || unreported
            && key.made.values().stream()
                .anyMatch(made -> mayHaveWritten(made, seen.value(), reader));
  }

  private static boolean mayHaveWritten(
      OperationHistory.Entry write, @Nullable Bytes value, OperationHistory.Entry reader) {
    return write.operation() instanceof Invocation.Put put
        && Objects.equals(put.value(), value)
        && begunBefore(write, reader);
  }

  /** Returns a conflict if the read should have seen a newer version of the key than it did. */
  private static Optional<Conflict> missed(
      KeyHistory key, Response.Read read, long asOf, OperationHistory.Entry reader) {
    Map.Entry<Long, Version> latest = key.versions.floorEntry(asOf);
    long seen = read.seen().modRevision();
    if (latest == null || seen == Response.UNREPORTED) {
      return Optional.empty();
    }
    boolean missed =
        read.seen().absent()
            ? latest.getValue().value() != null && !mayBeDeleted(key, read, asOf, reader)
            : latest.getKey() > seen;
    String what = "a read as of revision %d missed what happened at revision %d";
    return missed
        ? conflict(
            String.format(Locale.ROOT, what, asOf, latest.getKey()), latest.getValue().by(), reader)
        : Optional.empty();
  }

  /**
   * Returns whether a deletion at an unknown or later revision could explain why the key was
   * absent.
   */
  private static boolean mayBeDeleted(
      KeyHistory key, Response.Read read, long asOf, OperationHistory.Entry reader) {
    return key.open.stream()
            .anyMatch(
                open -> open.operation() instanceof Invocation.Delete && begunBefore(open, reader))
        || read.storeRevision() == Response.UNREPORTED
            && key.versions.tailMap(asOf, false).values().stream()
                .anyMatch(later -> later.value() == null && begunBefore(later.by(), reader));
  }

  private static boolean begunBefore(OperationHistory.Entry write, OperationHistory.Entry reader) {
    return write.invokedAt() < reader.completedAt()
        || write.invokedAt() == reader.completedAt()
            && write.invokeOrder() < reader.completeOrder();
  }
}
