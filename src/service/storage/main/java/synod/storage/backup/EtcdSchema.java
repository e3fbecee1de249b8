package synod.storage.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static synod.storage.backup.BoltReader.require;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import synod.etcd.messages.EtcdFiles.StoredLease;
import synod.etcd.messages.KeyValue;
import synod.model.KeyChange;
import synod.storage.backup.BoltWriter.Entry;
import synod.storage.snapshot.SnapshotException;
import synod.store.mvcc.KeyVersion;
import synod.store.mvcc.ValueReader;

/**
 * The buckets of etcd 3.4 to 3.7, and the records of keys and leases. Numbers outside of protobuf
 * messages are big-endian. {@link EtcdAccess} describes the users and roles.
 *
 * <pre>
 * key    revision:8 '_' position:8, and 't' for a delete
 *          = {@link KeyValue}
 * lease  id:8 = {@link StoredLease}
 * meta   finishedCompactRev, scheduledCompactRev = the oldest readable revision, encoded as in key
 * synod  position = {@link BackupMetadata}, then the store's records of sessions; etcd ignores them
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
    KeyValue start = withoutValue(version);
    if (version.isDeleted()) {
      return Entry.of(key, start.toByteArray());
    }
    int bytes =
        start.getSerializedSize()
            + CodedOutputStream.computeTagSize(KeyValue.VALUE_FIELD_NUMBER)
            + CodedOutputStream.computeUInt32SizeNoTag(version.valueBytes())
            + version.valueBytes();
    return new Entry(key, bytes, to -> write(start, values.read(version), to));
  }

  private static KeyValue withoutValue(KeyVersion version) {
    KeyValue.Builder record =
        KeyValue.newBuilder().setKey(UnsafeByteOperations.unsafeWrap(version.key()));
    if (!version.isDeleted()) {
      record.setCreateRevision(version.createRevision()).setModRevision(version.modRevision());
      record.setVersion(version.version()).setLease(version.lease());
    }
    return record.build();
  }

  private static void write(KeyValue start, byte[] value, ByteBuffer to) {
    try {
      CodedOutputStream out = CodedOutputStream.newInstance(to);
      start.writeTo(out);
      out.writeByteArray(KeyValue.VALUE_FIELD_NUMBER, value);
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Decodes a put or delete. Returns null for the keyless record that {@code etcdutl snapshot
   * restore --bump-revision} adds.
   */
  static @Nullable KeyChange change(byte[] key, byte[] value) {
    long revision = revision(key);
    KeyValue record = parse(KeyValue.parser(), value);
    byte[] name = record.getKey().toByteArray();
    if (name.length == 0) {
      return null;
    }
    if (key.length > REVISION_BYTES) {
      return KeyChange.deletion(revision, name);
    }
    long created = record.getCreateRevision();
    long version = record.getVersion();
    require(
        record.getModRevision() == revision && created > 0 && created <= revision,
        "a key has inconsistent revisions");
    require(version > 0 && version < MAX_NUMBER, "a key has an invalid version");
    return new KeyChange(
        revision, name, record.getValue().toByteArray(), created, version, record.getLease());
  }

  /** Encodes a lease. The TTL is rounded up to whole seconds. */
  static Entry lease(long id, long ttlMillis) {
    StoredLease.Builder lease =
        StoredLease.newBuilder().setId(id).setTtlSeconds((ttlMillis + 999) / 1_000);
    return Entry.of(number(id), lease.build().toByteArray());
  }

  static long leaseTtlMillis(byte[] value) {
    long seconds = parse(StoredLease.parser(), value).getTtlSeconds();
    require(seconds >= 0 && seconds < Long.MAX_VALUE / 1_000, "a lease has an invalid TTL");
    return seconds * 1_000;
  }

  /** Parses a record, and throws {@link SnapshotException} if it is malformed. */
  static <M extends Message> M parse(Parser<M> parser, byte[] encoded) {
    try {
      return wellTyped(parser.parseFrom(encoded));
    } catch (InvalidProtocolBufferException e) {
      throw new SnapshotException("it is damaged: a record is malformed", e);
    }
  }

  /** Refuses a field of the wrong type, which the parser skips like an unknown one. */
  static <M extends Message> M wellTyped(M message) {
    for (int field : message.getUnknownFields().asMap().keySet()) {
      require(
          message.getDescriptorForType().findFieldByNumber(field) == null, "a record is malformed");
    }
    return message;
  }
}
