package synod.store.backend;

import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.model.internal.FeatureLevel;

/**
 * The record that holds the state machine's log position and counters. Every commit rewrites this
 * record.
 *
 * @param applied the last applied slot; 0 if there is none
 * @param lastWrite see {@link synod.store.LeaderHistory#lastWrite}
 * @param revision the store's revision; 1 before the first change, as in etcd
 * @param logTime the log time in milliseconds; {@link #NO_TIME} before the first entry
 * @param version the cluster's feature level: see {@link FeatureLevel}
 * @param compactedThrough changes up to this revision can no longer be read
 * @param oldestRevision together with {@code oldestPosition}, identifies the oldest change that is
 *     still stored
 * @param historyBytes the size of the history
 * @param dataBytes see {@link ChecksummedStore#bytes}
 * @param sum see {@link ChecksummedStore#sum}
 */
public record StateRecord(
    long applied,
    long lastWrite,
    long revision,
    long logTime,
    int version,
    long compactedThrough,
    long oldestRevision,
    int oldestPosition,
    long historyBytes,
    long dataBytes,
    long sum) {
  public static final long NO_TIME = -1;

  private static final int VERSION = 1;

  /** The state record of an empty store, before any entry is applied. */
  static final StateRecord FRESH =
      new StateRecord(0, 0, 1, NO_TIME, FeatureLevel.INITIAL, 0, 1, 0, 0, 0, 0);

  public static StateRecord load(OrderedStore store) {
    byte[] stored = store.get(StoreKeys.state());
    if (stored == null) {
      return FRESH;
    }
    ByteReader from = new ByteReader(stored);
    from.version(VERSION, "the stored state");
    StateRecord state =
        new StateRecord(
            from.varint(),
            from.varint(),
            from.varint(),
            from.varint(),
            from.intVarint(),
            from.varint(),
            from.varint(),
            from.intVarint(),
            from.varint(),
            from.varint(),
            from.varint());
    from.end();
    return state;
  }

  /** Returns the state record after a {@link synod.store.Renumbering} has changed the records. */
  public StateRecord with(long newRevision, long newCompactedThrough, ChecksummedStore records) {
    return new StateRecord(
        applied,
        lastWrite,
        newRevision,
        logTime,
        version,
        newCompactedThrough,
        oldestRevision,
        oldestPosition,
        historyBytes,
        records.bytes(),
        records.sum());
  }

  public byte[] encode() {
    return new ByteWriter(80)
        .oneByte(VERSION)
        .varint(applied)
        .varint(lastWrite)
        .varint(revision)
        .varint(logTime)
        .varint(version)
        .varint(compactedThrough)
        .varint(oldestRevision)
        .varint(oldestPosition)
        .varint(historyBytes)
        .varint(dataBytes)
        .varint(sum)
        .toBytes();
  }
}
