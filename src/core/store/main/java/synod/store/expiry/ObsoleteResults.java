package synod.store.expiry;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import synod.model.internal.SessionId;
import synod.store.backend.ChecksummedStore;
import synod.store.backend.RecordHash;
import synod.store.backend.StoreKeys;

/**
 * Deletes result records that can no longer be requested, because their session has ended or has
 * acknowledged all their results. A record is identified by the sequence number of its last result.
 * Each log entry deletes a bounded number of records, and later entries delete the rest in key
 * order. Like the rest of the state, the deletions depend only on the log.
 *
 * <p>Invariant: after each log entry, {@link #left} contains exactly the stored records that belong
 * to no open session or have been acknowledged.
 *
 * <p>Invariant: after each log entry, {@link #left} has at most {@link #MAX_GROUPS} bit sets. An
 * entry exceeds its deletion budget if that is necessary to keep this limit.
 */
final class ObsoleteResults {
  /**
   * Maximum number of result records that one log entry deletes. The total size of the deleted
   * records is also approximately limited.
   */
  static final int RECORDS = 256;

  static final int BYTES = 1024 * 1024;

  /**
   * Number of extra records that a log entry may delete for each record that it adds, so that the
   * backlog cannot grow without bound.
   */
  private static final int PER_ADDED = 2;

  /** The number of consecutive sequence numbers whose records are tracked in one bit set. */
  private static final int GROUP = 1024;

  /**
   * The maximum number of bit sets that wait for later entries. Each takes about 250 bytes of heap,
   * even for a single record, so a limit on the records would not bound their memory. A session's
   * window spans two bit sets, and all sessions may end at once.
   */
  static final int MAX_GROUPS = 2 * Sessions.MAX_OPEN;

  /** The maximum number of summaries. Each takes about 150 bytes of heap. */
  static final int SUMMARIES = 2048;

  private final ChecksummedStore records;
  private final Map<Group, BitSet> left =
      new TreeMap<>(Comparator.comparing(Group::session).thenComparingLong(Group::number));

  /** What is needed to delete a record without reading it, for some of the stored records. */
  private final Map<ByteBuffer, Summary> summaries = new HashMap<>();

  /** The number of stored records that are not in {@link #summaries}. */
  private long unsummarized;

  private long storedBytes;
  private long recordsAllowed;
  private long bytesAllowed;

  private record Summary(long hash, int length) {}

  private record Group(SessionId session, long number) {}

  ObsoleteResults(ChecksummedStore records) {
    this.records = records;
  }

  /** Must be called for every stored record, when it is written or loaded. */
  void stored(byte[] key, long hash, int length) {
    storedBytes += key.length + length;
    if (summaries.size() < SUMMARIES) {
      summaries.put(ByteBuffer.wrap(key), new Summary(hash, length));
    } else {
      unsummarized++;
    }
  }

  /** The size of all stored records, obsolete or not, including their keys. */
  long storedBytes() {
    return storedBytes;
  }

  /** Whether no record waits for a later log entry to delete it. */
  boolean isEmpty() {
    return left.isEmpty();
  }

  /** Whether every stored record can be deleted without being read. */
  boolean needsNoReads() {
    return unsummarized == 0;
  }

  void beginEntry() {
    recordsAllowed = RECORDS;
    bytesAllowed = BYTES;
  }

  /**
   * Raises the current log entry's deletion budget after the entry has added a record of the given
   * size.
   */
  void added(int bytes) {
    recordsAllowed += PER_ADDED;
    bytesAllowed += (long) PER_ADDED * bytes;
  }

  /**
   * Deletes a stored record now, or later if the current log entry has used up its deletion budget.
   */
  void delete(SessionId session, long sequence) {
    if (mayDelete()) {
      deleteNow(session, sequence);
    } else {
      deleteLater(session, sequence);
    }
  }

  void deleteLater(SessionId session, long sequence) {
    left.computeIfAbsent(new Group(session, sequence / GROUP), group -> new BitSet(GROUP))
        .set((int) (sequence % GROUP));
  }

  /**
   * Deletes records left over from earlier log entries, within the current entry's deletion budget
   * or until at most {@link #MAX_GROUPS} bit sets remain.
   */
  void endEntry() {
    var groups = left.entrySet().iterator();
    while (deletesMore() && groups.hasNext()) {
      var next = groups.next();
      BitSet sequences = next.getValue();
      long first = next.getKey().number() * GROUP;
      for (int i = sequences.nextSetBit(0); i >= 0 && deletesMore(); i = sequences.nextSetBit(i)) {
        deleteNow(next.getKey().session(), first + i);
        sequences.clear(i);
      }
      if (sequences.isEmpty()) {
        groups.remove();
      }
    }
    recordsAllowed = 0;
  }

  private boolean deletesMore() {
    return mayDelete() || left.size() > MAX_GROUPS;
  }

  private boolean mayDelete() {
    return recordsAllowed > 0 && bytesAllowed > 0;
  }

  private void deleteNow(SessionId session, long sequence) {
    byte[] key = StoreKeys.result(session, sequence);
    Summary summary = summaries.remove(ByteBuffer.wrap(key));
    if (summary == null) {
      byte[] result = requireNonNull(records.get(key));
      summary = new Summary(RecordHash.of(key, result), result.length);
      unsummarized--;
    }
    records.deleteUnread(key, summary.hash(), summary.length());
    storedBytes -= key.length + summary.length();
    recordsAllowed--;
    bytesAllowed -= summary.length();
  }
}
