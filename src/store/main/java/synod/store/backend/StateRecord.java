package synod.store.backend;

import synod.bytes.ByteReader;
import synod.bytes.ByteWriter;
import synod.model.FormatVersion;

/**
 * The state machine's position in the log, with its counters: the one record that every commit
 * rewrites.
 *
 * <p>Version 2 added the fields after {@code logTime}; version 1 can't be read any more. Version 3
 * added the last one, and is written from {@link FormatVersion#PAST_VERSIONS} on.
 *
 * @param applied the last slot applied, 0 before the first
 * @param revision the store's revision, 0 before the first change
 * @param logTime the log's time in milliseconds, {@link #NO_TIME} before the first entry
 * @param version the cluster's format version: see {@link FormatVersion}
 * @param compacted changes up to this revision can't be read any more
 * @param oldestHistory no stored record of changes is of revisions below this one
 * @param historyBytes the size of the records of changes
 * @param sum see {@link ChecksummedStore#sum}
 * @param versionsFrom the revision from which on past versions of keys are kept; 0 before there are
 *     any
 */
public record StateRecord(
    long applied,
    long revision,
    long logTime,
    int version,
    long compacted,
    long oldestHistory,
    long historyBytes,
    long sum,
    long versionsFrom) {
  public static final long NO_TIME = -1;

  private static final int VERSION = 2;
  private static final int VERSION_WITH_VERSIONS = 3;

  /** The record of a store to which nothing was applied yet. */
  static final StateRecord FRESH =
      new StateRecord(0, 0, NO_TIME, FormatVersion.INITIAL, 0, 1, 0, 0, 0);

  public static StateRecord load(OrderedStore store) {
    byte[] stored = store.get(StoreKeys.state());
    if (stored == null) {
      return FRESH;
    }
    ByteReader from = new ByteReader(stored);
    boolean hasVersions =
        from.version(VERSION, VERSION_WITH_VERSIONS, "the stored state") > VERSION;
    StateRecord state =
        new StateRecord(
            from.varint(),
            from.varint(),
            from.varint(),
            from.intVarint(),
            from.varint(),
            from.varint(),
            from.varint(),
            from.varint(),
            hasVersions ? from.varint() : 0);
    from.end();
    return state;
  }

  public StateRecord withVersion(int raised) {
    return new StateRecord(
        applied,
        revision,
        logTime,
        raised,
        compacted,
        oldestHistory,
        historyBytes,
        sum,
        versionsFrom);
  }

  /**
   * The state after a restore: no watch from before it can continue.
   *
   * @param base the revision from which the store goes on
   */
  public StateRecord restored(long base, long newSum) {
    return new StateRecord(
        applied, base, logTime, version, base, oldestHistory, historyBytes, newSum, versionsFrom);
  }

  public byte[] encode() {
    boolean hasVersions = version >= FormatVersion.PAST_VERSIONS;
    ByteWriter to = new ByteWriter(72);
    to.oneByte(hasVersions ? VERSION_WITH_VERSIONS : VERSION)
        .varint(applied)
        .varint(revision)
        .varint(logTime)
        .varint(version)
        .varint(compacted)
        .varint(oldestHistory)
        .varint(historyBytes)
        .varint(sum);
    return (hasVersions ? to.varint(versionsFrom) : to).toBytes();
  }
}
