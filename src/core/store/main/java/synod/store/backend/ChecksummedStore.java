package synod.store.backend;

import org.jspecify.annotations.Nullable;

/**
 * Provides access to the replicated records, as defined by {@link StoreKeys#replicated}. All
 * changes to these records go through this class, which keeps their checksum and size up to date
 * without reading the store.
 *
 * <p>Invariant: {@link #sum} is the sum of {@link RecordHash} over all these records, modulo 2^64.
 * Replicas with the same records therefore have the same sum, regardless of the order of writes.
 */
public final class ChecksummedStore implements StoreReader {
  private final WriteBuffer changes;
  private final Scrub scrub;
  private long sum;
  private long bytes;

  public ChecksummedStore(WriteBuffer changes, Scrub scrub, StateRecord state) {
    this.changes = changes;
    this.scrub = scrub;
    this.sum = state.sum();
    this.bytes = state.dataBytes();
  }

  public long sum() {
    return sum;
  }

  /** The total size in bytes of the records, including their keys. */
  public long bytes() {
    return bytes;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return changes.get(key);
  }

  @Override
  public Cursor scan(byte[] from, byte[] to) {
    return changes.scan(from, to);
  }

  /**
   * Writes a record.
   *
   * @param old the record being replaced; null if there is none
   * @param value must not be modified afterwards
   */
  public void put(byte[] key, byte @Nullable [] old, byte[] value) {
    if (old != null) {
      count(key, -RecordHash.of(key, old), -key.length - old.length);
    }
    putNew(key, value);
  }

  /**
   * Writes a record under a key that does not exist yet.
   *
   * @return the record's hash, for {@link #deleteUnread}
   */
  public long putNew(byte[] key, byte[] value) {
    long hash = RecordHash.of(key, value);
    count(key, hash, key.length + value.length);
    changes.put(key, value);
    return hash;
  }

  /**
   * Deletes a record.
   *
   * @param old the record's current contents
   */
  public void delete(byte[] key, byte[] old) {
    deleteUnread(key, RecordHash.of(key, old), old.length);
  }

  /** Deletes a record without reading it, given its hash and length. */
  public void deleteUnread(byte[] key, long hash, int length) {
    count(key, -hash, -key.length - length);
    changes.delete(key);
  }

  private void count(byte[] key, long hashDifference, long sizeDifference) {
    sum += hashDifference;
    bytes += sizeDifference;
    scrub.replaced(key, hashDifference);
  }
}
