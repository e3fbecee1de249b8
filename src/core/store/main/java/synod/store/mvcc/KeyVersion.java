package synod.store.mvcc;

import synod.model.KeyValue;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.store.backend.RecordHash;
import synod.store.backend.StoreKeys;

/**
 * One version of a key, without its value: the result of one put or delete. A change is identified
 * by its revision and its position within that revision. The arrays must not be modified.
 *
 * @param createRevision the revision that created the key, even if this version is a tombstone
 * @param modRevision the revision of the change
 * @param position the number of earlier changes in the same revision
 * @param version the number of puts since the key was created; 0 in a tombstone
 * @param lease the key's lease; 0 for none
 * @param valueBytes the length of the value
 * @param valueRevision together with {@code valuePosition}, identifies the change under which the
 *     value is stored, which is an earlier change if a put kept the key's value
 * @param valueHash the {@link RecordHash} of the value's record, so that the value can be deleted
 *     without being read
 * @param earlier an encoded {@link RevisionSkipList}
 */
public record KeyVersion(
    byte[] key,
    long createRevision,
    long modRevision,
    int position,
    long version,
    long lease,
    int valueBytes,
    long valueRevision,
    int valuePosition,
    long valueHash,
    byte[] earlier) {
  private static final int FORMAT = 1;

  /**
   * Whether this version is a tombstone, meaning that the key was deleted at {@link #modRevision}.
   */
  public boolean isDeleted() {
    return version == 0;
  }

  /** Combines the metadata with a value. The key is copied, because it belongs to the index. */
  public KeyValue with(byte[] value) {
    return new KeyValue(key.clone(), value, createRevision, modRevision, version, lease);
  }

  /** Returns this version with the given array, which has the same contents, as its key. */
  KeyVersion withKey(byte[] same) {
    return new KeyVersion(
        same,
        createRevision,
        modRevision,
        position,
        version,
        lease,
        valueBytes,
        valueRevision,
        valuePosition,
        valueHash,
        earlier);
  }

  static KeyVersion tombstone(
      byte[] key, long createRevision, long modRevision, int position, byte[] earlier) {
    return new KeyVersion(key, createRevision, modRevision, position, 0, 0, 0, 0, 0, 0, earlier);
  }

  /** The store key under which this version's value is stored. */
  byte[] valueKey() {
    return StoreKeys.value(valueRevision, valuePosition);
  }

  /** Encodes this version as the record that is stored under its key. */
  byte[] encode() {
    return write(new ByteWriter(48 + earlier.length).oneByte(FORMAT)).toBytes();
  }

  /** Decodes the record that is stored under a key. */
  public static KeyVersion decode(byte[] key, byte[] record) {
    ByteReader from = new ByteReader(record);
    from.version(FORMAT, "a stored key");
    KeyVersion decoded = read(key, from);
    from.end();
    return decoded;
  }

  /** Writes every field but the key. */
  ByteWriter write(ByteWriter to) {
    to.varint(modRevision).varint(position).varint(modRevision - createRevision);
    to.bytes(earlier).varint(version);
    if (!isDeleted()) {
      to.varint(lease).varint(valueBytes);
      to.varint(modRevision - valueRevision).varint(valuePosition).varint(valueHash);
    }
    return to;
  }

  static KeyVersion read(byte[] key, ByteReader from) {
    long modRevision = from.varint();
    int position = from.intVarint();
    long createRevision = modRevision - from.varint();
    byte[] earlier = from.bytes();
    long version = from.varint();
    if (version == 0) {
      return tombstone(key, createRevision, modRevision, position, earlier);
    }
    return new KeyVersion(
        key,
        createRevision,
        modRevision,
        position,
        version,
        from.varint(),
        from.intVarint(),
        modRevision - from.varint(),
        from.intVarint(),
        from.varint(),
        earlier);
  }
}
