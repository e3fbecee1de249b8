package synod.storage.backup;

import static synod.storage.backup.BoltReader.require;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.store.ReadView;
import synod.store.Restores.Restore;

/**
 * Backup data, other than session records, that has no equivalent in etcd's buckets. This data lets
 * sessions continue in a restored store. It also prevents that store from reusing the revisions and
 * session IDs of its predecessors, even if the clock is wrong.
 *
 * @param cluster the ID of the cluster that wrote the backup; empty if it is not known
 * @param slot the last applied slot. It is at least 1, so that the log of a restored cluster never
 *     starts at the beginning, which forces a node without the backup to fetch the state
 * @param revision the store's revision
 * @param logTime the log time in milliseconds
 * @param restores the store's earlier restores, oldest first
 * @param since {@link synod.model.internal.AccessControl.User#credentialRevision} by user name;
 *     sessions refer to these values
 */
record BackupMetadata(
    String cluster,
    long slot,
    long revision,
    long logTime,
    List<Restore> restores,
    Map<String, Long> since) {
  /** The defaults for a snapshot that was written by etcd. */
  static final BackupMetadata NONE = new BackupMetadata("", 1, 1, 0, List.of(), Map.of());

  private static final int VERSION = 2;
  private static final int MAX_ELEMENTS = 200_000;

  static BackupMetadata of(ReadView view, String cluster) {
    Map<String, Long> since = new TreeMap<>();
    view.access().users().forEach((name, user) -> since.put(name, user.credentialRevision()));
    long logTime = Math.max(0, view.expiring().logTime());
    return new BackupMetadata(
        cluster, Math.max(1, view.applied()), view.revision(), logTime, view.restores(), since);
  }

  byte[] encode() {
    return new ByteWriter()
        .oneByte(VERSION)
        .string(cluster)
        .varint(slot)
        .varint(revision)
        .varint(logTime)
        .list(
            restores,
            (to, each) -> to.varint(each.base()).varint(each.revision()).varint(each.slot()))
        .list(
            List.copyOf(since.entrySet()),
            (to, each) -> to.string(each.getKey()).varint(each.getValue()))
        .toBytes();
  }

  /**
   * @throws synod.model.bytes.CodecException if the record is malformed or has another version
   */
  static BackupMetadata decode(byte[] record) {
    ByteReader from = new ByteReader(record, MAX_ELEMENTS);
    from.version(VERSION, "the bucket " + EtcdSchema.EXTRAS);
    BackupMetadata metadata =
        new BackupMetadata(
            from.string(),
            number(from),
            number(from),
            number(from),
            from.list(each -> new Restore(number(each), number(each), number(each))),
            new TreeMap<>());
    from.list(each -> metadata.since.put(each.string(), number(each)));
    require(metadata.slot > 0 && metadata.revision > 0, "a position is out of range");
    require(metadata.cluster.matches("[!-~]{0,200}"), "its cluster ID is invalid");
    from.end();
    long base = 0;
    for (Restore restore : metadata.restores) {
      require(restore.base() > base && restore.slot() <= metadata.slot, "a restore is invalid");
      base = restore.base();
    }
    return metadata;
  }

  private static long number(ByteReader from) {
    long value = from.varint();
    require(value >= 0 && value < EtcdSchema.MAX_NUMBER, "a position is out of range");
    return value;
  }
}
