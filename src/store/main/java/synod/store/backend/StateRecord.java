package synod.store.backend;

import synod.bytes.ByteReader;
import synod.bytes.ByteWriter;
import synod.model.FormatVersion;

/**
 * The state machine's position in the log, with its counters: the one record that every commit
 * rewrites.
 *
 * @param applied the last slot applied, 0 before the first
 * @param revision the store's revision, 1 before the first change, as in etcd
 * @param logTime the log's time in milliseconds, {@link #NO_TIME} before the first entry
 * @param version the cluster's format version: see {@link FormatVersion}
 * @param compacted changes up to this revision can't be read any more
 * @param oldestRevision with {@code oldestPosition}, the first change that has not been swept
 * @param historyBytes the size of the history
 * @param dataBytes see {@link ChecksummedStore#bytes}
 * @param sum see {@link ChecksummedStore#sum}
 */
public record StateRecord(
    long applied,
    long revision,
    long logTime,
    int version,
    long compacted,
    long oldestRevision,
    int oldestPosition,
    long historyBytes,
    long dataBytes,
    long sum) {
  public static final long NO_TIME = -1;

  private static final int VERSION = 1;

  /** The state record of an empty store, before any entry is applied. */
  static final StateRecord FRESH =
      new StateRecord(0, 1, NO_TIME, FormatVersion.INITIAL, 0, 1, 0, 0, 0, 0);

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

  /**
   * Returns the state record after a restore from a backup. Watches from before the restore cannot
   * be resumed.
   *
   * @param base the revision from which the store continues
   */
  public StateRecord restored(long base, ChecksummedStore records) {
    return new StateRecord(
        applied,
        base,
        logTime,
        version,
        base,
        oldestRevision,
        oldestPosition,
        historyBytes,
        records.bytes(),
        records.sum());
  }

  public byte[] encode() {
    return new ByteWriter(72)
        .oneByte(VERSION)
        .varint(applied)
        .varint(revision)
        .varint(logTime)
        .varint(version)
        .varint(compacted)
        .varint(oldestRevision)
        .varint(oldestPosition)
        .varint(historyBytes)
        .varint(dataBytes)
        .varint(sum)
        .toBytes();
  }
}
