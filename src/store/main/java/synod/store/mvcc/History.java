package synod.store.mvcc;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import synod.bytes.ByteReader;
import synod.model.KeyChange;
import synod.model.KeyValue;
import synod.model.KvLimits;
import synod.model.Query;
import synod.store.backend.Changes;
import synod.store.backend.ChecksummedStore;
import synod.store.backend.OrderedStore;
import synod.store.backend.StateRecord;
import synod.store.backend.StoreKeys;

/**
 * The history of changes by revision, for watches and reads of the past: every change above the
 * compacted revision. The changes of one log entry are one record, whose key is the last of their
 * revisions.
 *
 * <p>Each value is stored once: the present one with its key, and a past one here, with the change
 * that ended it, or in a record of its own if it is large. So a compaction deletes whole records,
 * and yet nothing that a key still needs at the compacted revision.
 *
 * <p>A compaction takes effect at once; the records that it makes obsolete are deleted a few with
 * each later entry, so that no single entry takes long. All of it is a function of the log, like
 * the rest of the state.
 *
 * <p>Invariants: every record's revisions lie above {@code oldest - 1}; a record that isn't
 * obsolete is complete; all changes of a revision are in one record; {@code bytes} is the size of
 * all records.
 */
public final class History {
  /** Limits on the number of records deleted with one entry, and approximately on their bytes. */
  static final int SWEEP_RECORDS = 64;

  static final int SWEEP_BYTES = 1024 * 1024;

  /** Approximate limit on the deleted keys and large values that go with them. */
  static final int SWEEP_KEYS = 256;

  /** Approximate limit on the bytes of records that one query reads, whether or not they match. */
  private static final long MAX_SCAN_BYTES = 4L * 1024 * 1024;

  /**
   * From this size of a page on, previous versions are left out: a single revision may have deleted
   * any number of large values, and isn't split.
   */
  private static final int MAX_BYTES_WITH_PREVIOUS = 2 * KvLimits.MAX_PAGE_BYTES;

  private static final int VERSION = 1;

  private final OrderedStore store;
  private final ChecksummedStore records;

  private final List<LoggedChange> ofThisEntry = new ArrayList<>();

  private long compacted;
  private long oldest;
  private long bytes;

  /**
   * @param store the committed state, for queries
   * @param records the state with uncommitted changes
   */
  public History(OrderedStore store, ChecksummedStore records, StateRecord state) {
    this.store = store;
    this.records = records;

    this.compacted = state.compacted();
    this.oldest = state.oldestHistory();
    this.bytes = state.historyBytes();
  }

  /** Changes up to this revision are compacted: they can't be read any more. */
  public long compacted() {
    return compacted;
  }

  /** Whether compacted changes are still to be deleted. */
  public boolean isSweeping() {
    return oldest <= compacted;
  }

  /** No record is of revisions below this one. */
  public long oldest() {
    return oldest;
  }

  /** The size of all records in bytes. */
  public long bytes() {
    return bytes;
  }

  /** The oldest revision at which keys can be read. */
  long oldestReadable() {
    return Math.max(compacted, 1);
  }

  /**
   * The earlier changes that a key's next version is stored with.
   *
   * @param present the key's record before the change; null if there is none
   */
  RevisionSkipList earlierThanNext(KeyRecord present) {
    return present == null
        ? RevisionSkipList.NONE.next(0, compacted)
        : present.earlier().next(present.modRevision(), compacted);
  }

  /**
   * @param ended the key's record before the change; null if there was none
   */
  void add(KeyChange change, KeyRecord ended) {
    if (ended != null && ended.isSeparate()) {
      bytes += ended.valueBytes();
    }
    int valueBytes = change.isDelete() ? -1 : change.value().length;
    byte[] record = ended == null ? null : ended.stored();
    ofThisEntry.add(new LoggedChange(change.revision(), change.key(), valueBytes, record));
  }

  /**
   * @param revision at most the store's own
   */
  public void compact(long revision) {
    compacted = Math.max(compacted, revision);
  }

  /** Stores what the entry changed, and deletes some of what was compacted. */
  public void endEntry() {
    storeChanges();

    if (isSweeping()) {
      sweep();
    }
  }

  private void storeChanges() {
    if (!ofThisEntry.isEmpty()) {
      store(
          ofThisEntry.get(ofThisEntry.size() - 1).revision(),
          LoggedChange.encode(VERSION, ofThisEntry));
      ofThisEntry.clear();
    }
  }

  private void store(long lastRevision, byte[] record) {
    byte[] key = StoreKeys.history(lastRevision);
    records.put(key, null, record);
    bytes += key.length + record.length;
  }

  private void sweep() {
    int swept = 0;
    int sweptKeys = 0;
    long sweptBytes = 0;
    try (OrderedStore.Cursor cursor =
        records.scan(StoreKeys.history(oldest), StoreKeys.history(compacted + 1))) {
      while (cursor.next()) {
        if (swept == SWEEP_RECORDS || sweptBytes >= SWEEP_BYTES || sweptKeys >= SWEEP_KEYS) {
          return;
        }
        byte[] key = cursor.key();
        byte[] record = cursor.value();
        sweptKeys += forgetEnded(record);
        records.deletePutOnce(key, record);
        swept++;
        sweptBytes += record.length;
        bytes -= key.length + record.length;
        oldest = StoreKeys.revision(key) + 1;
      }
    }
    oldest = compacted + 1;
  }

  /**
   * Deletes what is left of the keys that a record's changes deleted, unless they changed again,
   * and the large values that its changes ended.
   *
   * @return the number of records looked at
   */
  private int forgetEnded(byte[] record) {
    int looked = 0;
    for (LoggedChange change : readChanges(record)) {
      if (change.isDelete()) {
        looked++;
        byte[] key = StoreKeys.key(change.key());
        byte[] stored = records.get(key);
        if (stored != null && KeyRecord.decode(stored).modRevision() == change.revision()) {
          records.delete(key, stored);
        }
      }
      KeyRecord ended = change.ended() == null ? null : KeyRecord.decode(change.ended());
      if (ended != null && ended.isSeparate()) {
        looked++;
        byte[] key = StoreKeys.value(ended.modRevision(), change.key());
        records.deleteUnread(key, ended.valueHash());
        bytes -= ended.valueBytes();
      }
    }
    return looked;
  }

  /** Decodes the changes in a record. */
  public static List<LoggedChange> readChanges(byte[] record) {
    ByteReader from = new ByteReader(record);
    from.version(VERSION, "a stored list of changes");
    return LoggedChange.read(from);
  }

  /**
   * A page of committed changes, which ends between two revisions. A limit out of bounds is
   * clamped.
   *
   * @param revision the store's
   */
  public Query.ChangesAnswer list(Query.ListChanges query, long revision) {
    long from = Math.max(1, query.from());
    if (from <= compacted || from > revision) {
      return new Query.ChangesAnswer(List.of(), from, compacted, revision);
    }
    Page page = new Page(query, from);
    long read = 0;
    try (OrderedStore.Cursor cursor =
        store.scan(StoreKeys.history(from), StoreKeys.end(StoreKeys.HISTORY))) {
      while (read < MAX_SCAN_BYTES) {
        if (!cursor.next()) {
          page.next = revision + 1; // The first revision may have no change.
          break;
        }
        byte[] record = cursor.value();
        read += record.length;
        if (!page.add(record)) {
          break;
        }
        page.next = StoreKeys.revision(cursor.key()) + 1;
      }
    }
    page.findValues();
    return new Query.ChangesAnswer(page.changes, page.previous, page.next, compacted, revision);
  }

  /** Collects the changes that match a query. */
  private final class Page {
    private final byte[] prefix;
    private final int limit;
    private final boolean withPrevious;
    private List<KeyChange> changes = new ArrayList<>();

    /** If asked for, the version that each change has ended. */
    private List<KeyValue> previous = new ArrayList<>();

    /**
     * The places of puts that still lack their values. A value comes with the key's next change, if
     * that is read too.
     */
    private final Map<Changes.Key, Integer> withoutValues = new HashMap<>();

    /** The page has all changes that match from before this revision. */
    private long next;

    private long bytes;

    Page(Query.ListChanges query, long from) {
      prefix = query.prefix();
      limit = Math.max(1, Math.min(query.limit(), KvLimits.MAX_LIST_LIMIT));
      withPrevious = query.withPrevious();
      next = from;
    }

    /** Whether there was room for all that match in a record. */
    boolean add(byte[] record) {

      for (LoggedChange change : readChanges(record)) {
        if (hasPrefix(change.key()) && !add(change)) {
          return false;
        }
      }
      return true;
    }

    private boolean add(LoggedChange change) {
      Changes.Key key = new Changes.Key(change.key());
      Integer last = withoutValues.remove(key);
      if (last != null) {
        addValue(last, KeyRecord.decode(change.ended()));
      }
      if (change.revision() < next) {
        return true;
      }
      KeyChange bare = new KeyChange(change.revision(), change.key(), null, 0, 0);
      KeyRecord ended = change.ended() == null ? null : KeyRecord.decode(change.ended());
      boolean hasPrevious =
          withPrevious
              && ended != null
              && !ended.isDeleted()
              && bytes + ended.valueBytes() <= MAX_BYTES_WITH_PREVIOUS;
      int previousBytes = hasPrevious ? ended.valueBytes() : 0;
      if (!add(bare, Math.max(0, change.valueBytes()) + previousBytes)) {
        return false;
      }
      if (withPrevious) {
        previous.add(hasPrevious ? ended.of(change.key(), store::get) : null);
      }
      if (!change.isDelete()) {
        withoutValues.put(key, changes.size() - 1);
      }
      return true;
    }

    private boolean add(KeyChange change, int valueBytes) {
      bytes += change.key().length + valueBytes;
      boolean isFull = changes.size() >= limit || bytes > KvLimits.MAX_PAGE_BYTES;
      if (isFull && !changes.isEmpty() && isLater(change, changes.size() - 1)) {
        next = change.revision();
        return false;
      }
      changes.add(change);
      return true;
    }

    private boolean isLater(KeyChange change, int than) {
      return change.revision() > changes.get(than).revision();
    }

    private void addValue(int place, KeyRecord made) {
      KeyChange bare = changes.get(place);
      changes.set(
          place,
          new KeyChange(
              bare.revision(),
              bare.key(),
              made.value(bare.key(), store::get),
              made.createRevision(),
              made.version(),
              made.lease()));
    }

    /** Reads the other values from the keys. Ends the page earlier if that takes long. */
    void findValues() {
      try (PastVersions past = new PastVersions(store)) {
        for (int place : withoutValues.values().stream().sorted().toList()) {
          KeyChange bare = changes.get(place);
          if (past.bytesRead() > MAX_SCAN_BYTES && isLater(bare, 0)) {
            next = bare.revision();
            changes = changes.stream().filter(change -> change.revision() < next).toList();
            previous = previous.subList(0, Math.min(previous.size(), changes.size()));
            return;
          }
          byte[] latest = store.get(StoreKeys.key(bare.key()));
          addValue(place, past.at(bare.key(), KeyRecord.decode(latest), bare.revision()));
        }
      }
    }

    private boolean hasPrefix(byte[] key) {
      return key.length >= prefix.length
          && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
    }
  }
}
