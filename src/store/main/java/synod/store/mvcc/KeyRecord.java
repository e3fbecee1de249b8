package synod.store.mvcc;

import java.util.Arrays;
import java.util.function.UnaryOperator;
import synod.bytes.ByteReader;
import synod.bytes.ByteWriter;
import synod.bytes.CodecException;
import synod.model.KeyValue;
import synod.store.backend.ChecksummedStore;
import synod.store.backend.StoreKeys;

/**
 * A version of a key as it is stored: its metadata and value, or that the key was deleted. The
 * value stays within the stored bytes until it is asked for, as most writes only need the metadata.
 *
 * <p>A large value has a record of its own, under the revision that set it. So it needn't be moved
 * when the version ends, and an entry that ends many versions needs little memory.
 */
public final class KeyRecord {

  private static final int INLINE = 1;
  private static final int DELETED = 2;

  /** With the size and hash of the value's record instead of the value. */
  private static final int SEPARATE = 3;

  /** Added to the version of a record that has a lease behind the key's version. */
  private static final int LEASED = 16;

  private final int format;
  private final long createRevision;
  private final long modRevision;
  private final long version;
  private final long lease;
  private final RevisionSkipList earlier;
  private final byte[] stored;
  private final int valueFrom;

  /** Those of a separate value; 0 otherwise. */
  private final int separateBytes;

  private final long separateHash;

  private KeyRecord(
      int format,
      long createRevision,
      long modRevision,
      long version,
      long lease,
      RevisionSkipList earlier,
      byte[] stored,
      ByteReader value) {
    this.format = format;
    this.createRevision = createRevision;
    this.modRevision = modRevision;
    this.version = version;
    this.lease = lease;
    this.earlier = earlier;
    this.stored = stored;
    this.valueFrom = stored.length - value.remaining();
    this.separateBytes = format == SEPARATE ? value.intVarint() : 0;
    this.separateHash = format == SEPARATE ? value.varint() : 0;
  }

  /**
   * @param lease 0 for none
   */
  static byte[] encode(
      long createRevision,
      long modRevision,
      long version,
      long lease,
      RevisionSkipList earlier,
      byte[] value) {
    return encode(INLINE, createRevision, modRevision, version, lease, earlier, value);
  }

  /**
   * @param lease 0 for none
   * @param valueHash see {@link ChecksummedStore#deleteUnread}
   */
  static byte[] encodeSeparate(
      long createRevision,
      long modRevision,
      long version,
      long lease,
      RevisionSkipList earlier,
      int valueBytes,
      long valueHash) {
    byte[] place = new ByteWriter(16).varint(valueBytes).varint(valueHash).toBytes();
    return encode(SEPARATE, createRevision, modRevision, version, lease, earlier, place);
  }

  private static byte[] encode(
      int format,
      long createRevision,
      long modRevision,
      long version,
      long lease,
      RevisionSkipList earlier,
      byte[] value) {
    int earlierSize = earlier.size(modRevision);
    int size =
        1
            + ByteWriter.sizeOfVarint(createRevision)
            + ByteWriter.sizeOfVarint(modRevision)
            + ByteWriter.sizeOfVarint(version)
            + (lease == 0 ? 0 : ByteWriter.sizeOfVarint(lease))
            + ByteWriter.sizeOfVarint(earlierSize)
            + earlierSize
            + value.length;
    ByteWriter to =
        new ByteWriter(size)
            .oneByte(lease == 0 ? format : format + LEASED)
            .varint(createRevision)
            .varint(modRevision)
            .varint(version);
    if (lease != 0) {
      to.varint(lease);
    }
    earlier.write(to.varint(earlierSize), modRevision);
    return to.raw(value).toBytes();
  }

  /** The record of a deleted key, which is kept as long as its past versions can be read. */
  static byte[] encodeDeleted(long revision, RevisionSkipList earlier) {
    ByteWriter to = new ByteWriter(32).oneByte(DELETED).varint(revision);
    earlier.write(to, revision);
    return to.toBytes();
  }

  public static KeyRecord decode(byte[] stored) {
    ByteReader from = new ByteReader(stored);
    int found = from.oneByte();
    boolean isLeased = found > LEASED;
    int format = isLeased ? found - LEASED : found;
    if (format < INLINE || format > SEPARATE) {
      throw new CodecException(
          "a stored key has format version "
              + found
              + "; this program reads versions up to "
              + SEPARATE);
    }
    if (format == DELETED) {
      long revision = from.varint();
      RevisionSkipList earlier = RevisionSkipList.read(from, revision);
      return new KeyRecord(format, 0, revision, 0, 0, earlier, stored, from);
    }
    long createRevision = from.varint();
    long modRevision = from.varint();
    long version = from.varint();
    long lease = isLeased ? from.varint() : 0;
    RevisionSkipList earlier = RevisionSkipList.read(from.part(), modRevision);
    return new KeyRecord(
        format, createRevision, modRevision, version, lease, earlier, stored, from);
  }

  /** The record itself. Nobody may write to it. */
  byte[] stored() {
    return stored;
  }

  /** Whether the key doesn't exist since {@link #modRevision()}; then this has no value. */
  boolean isDeleted() {
    return format == DELETED;
  }

  /** Whether the value has a record of its own. */
  public boolean isSeparate() {
    return format == SEPARATE;
  }

  long createRevision() {
    return createRevision;
  }

  public long modRevision() {
    return modRevision;
  }

  /** 0 if the key is deleted. */
  long version() {
    return version;
  }

  /** The lease that the key belongs to; 0 for none. */
  long lease() {
    return lease;
  }

  RevisionSkipList earlier() {
    return earlier;
  }

  int valueBytes() {
    return isSeparate() ? separateBytes : stored.length - valueFrom;
  }

  /** The hash of the value's own record. */
  long valueHash() {
    return separateHash;
  }

  /**
   * @param records reads a record, if the value has one of its own
   */
  byte[] value(byte[] key, UnaryOperator<byte[]> records) {
    return isSeparate()
        ? records.apply(StoreKeys.value(modRevision, key))
        : Arrays.copyOfRange(stored, valueFrom, stored.length);
  }

  /**
   * @param records see {@link #value}
   */
  KeyValue of(byte[] key, UnaryOperator<byte[]> records) {
    return new KeyValue(key, value(key, records), createRevision, modRevision, version, lease);
  }

  KeyValue withoutValue(byte[] key) {
    return new KeyValue(key, new byte[0], createRevision, modRevision, version, lease);
  }
}
