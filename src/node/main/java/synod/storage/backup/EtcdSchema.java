package synod.storage.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static synod.storage.backup.BoltReader.require;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import synod.bytes.ByteWriter;
import synod.model.KeyChange;
import synod.storage.backup.BoltWriter.Entry;
import synod.store.mvcc.KeyVersion;
import synod.store.mvcc.ValueReader;

/**
 * The buckets of etcd 3.4 to 3.7, and the records of keys and leases. Numbers outside of protobuf
 * messages are big-endian. {@link EtcdAccess} describes the users and roles.
 *
 * <pre>
 * key    revision:8 '_' position:8, and 't' for a delete
 *          = {1 key, 2 create revision, 3 mod revision, 4 version, 5 value, 6 lease}
 * lease  id:8 = {1 id, 2 TTL in seconds}
 * meta   finishedCompactRev, scheduledCompactRev = the oldest readable revision, encoded as in key
 * synod  position = {@link Extras}, then the store's records of sessions; etcd ignores them
 * </pre>
 */
final class EtcdSchema {
  static final String KEYS = "key";
  static final String LEASES = "lease";
  static final String META = "meta";
  static final String EXTRAS = "synod";

  static final String FINISHED_COMPACTION = "finishedCompactRev";
  static final String SCHEDULED_COMPACTION = "scheduledCompactRev";
  static final String STORAGE_VERSION = "storageVersion";
  static final String POSITION = "position";

  /**
   * Upper bound for revisions, versions and slots, which leaves room to increment them without
   * overflow.
   */
  static final long MAX_NUMBER = 1L << 61;

  private static final int REVISION_BYTES = 17;
  private static final byte TOMBSTONE = 't';

  private EtcdSchema() {}

  static Entry entry(String key, byte[] value) {
    return Entry.of(key.getBytes(UTF_8), value);
  }

  static byte[] number(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
  }

  static long number(byte[] encoded) {
    require(encoded.length == Long.BYTES, "a number has the wrong length");
    return ByteBuffer.wrap(encoded).getLong();
  }

  static byte[] revision(long revision, int position, boolean isDelete) {
    ByteBuffer key = ByteBuffer.allocate(REVISION_BYTES + (isDelete ? 1 : 0));
    key.putLong(revision).put((byte) '_').putLong(position);
    return (isDelete ? key.put(TOMBSTONE) : key).array();
  }

  static long revision(byte[] encoded) {
    boolean isDelete = encoded.length == REVISION_BYTES + 1 && encoded[REVISION_BYTES] == TOMBSTONE;
    require(encoded.length == REVISION_BYTES || isDelete, "a revision is malformed");
    long revision = ByteBuffer.wrap(encoded).getLong();
    require(revision >= 0 && revision < MAX_NUMBER, "a revision is out of range");
    return revision;
  }

  /** Encodes a version of a key. The value is loaded only when the entry is written. */
  static Entry change(KeyVersion version, ValueReader values) {
    byte[] key = revision(version.modRevision(), version.position(), version.isDeleted());
    byte[] start = withoutValue(version).toBytes();
    return version.isDeleted()
        ? Entry.of(key, start)
        : new Entry(
            key,
            start.length + version.valueBytes(),
            to -> to.put(start).put(values.read(version)));
  }

  /** Encodes a key version except for the bytes of its value, which is the last field. */
  private static ByteWriter withoutValue(KeyVersion version) {
    ByteWriter to = Protobuf.bytes(new ByteWriter(version.key().length + 64), 1, version.key());
    if (version.isDeleted()) {
      return to;
    }
    Protobuf.number(to, 2, version.createRevision());
    Protobuf.number(to, 3, version.modRevision());
    Protobuf.number(to, 4, version.version());
    Protobuf.number(to, 6, version.lease());
    return Protobuf.length(to, 5, version.valueBytes());
  }

  /**
   * Decodes a put or delete. Returns null for the keyless record that {@code etcdutl snapshot
   * restore --bump-revision} adds.
   */
  static @Nullable KeyChange change(byte[] key, byte[] value) {
    long revision = revision(key);
    Protobuf record = new Protobuf(value);
    byte[] name = record.bytes(1);
    if (name.length == 0) {
      return null;
    }
    if (key.length > REVISION_BYTES) {
      return KeyChange.deletion(revision, name);
    }
    long created = record.number(2);
    long version = record.number(4);
    require(
        record.number(3) == revision && created > 0 && created <= revision,
        "a key has inconsistent revisions");
    require(version > 0 && version < MAX_NUMBER, "a key has an invalid version");
    return new KeyChange(revision, name, record.bytes(5), created, version, record.number(6));
  }

  /** Encodes a lease. The TTL is rounded up to whole seconds. */
  static Entry lease(long id, long ttlMillis) {
    ByteWriter to = Protobuf.number(new ByteWriter(), 1, id);
    return Entry.of(number(id), Protobuf.number(to, 2, (ttlMillis + 999) / 1_000).toBytes());
  }

  static long leaseTtlMillis(byte[] value) {
    long seconds = new Protobuf(value).number(2);
    require(seconds >= 0 && seconds < Long.MAX_VALUE / 1_000, "a lease has an invalid TTL");
    return seconds * 1_000;
  }
}
