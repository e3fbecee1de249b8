package synod.store.backend;

/**
 * The records that replicas hold in common: keys, leases, sessions, history and restores. Every
 * change of them goes through here, and updates their sum incrementally, however large the state
 * is.
 *
 * <p>Invariant: {@link #sum} is the sum of {@link RecordHash} over all records of the common
 * spaces, modulo 2^64; so replicas with the same records have the same sum, whatever the order in
 * which the records came.
 */
public final class ChecksummedStore {
  private final Changes changes;
  private final Scrub scrub;
  private long sum;

  /**
   * @param sum of the records that the store holds
   */
  public ChecksummedStore(Changes changes, Scrub scrub, long sum) {
    this.changes = changes;
    this.scrub = scrub;
    this.sum = sum;
  }

  public long sum() {
    return sum;
  }

  /** The record as it will be after the commit, or null. Nobody may write to it. */
  public byte[] get(byte[] key) {
    return changes.get(key);
  }

  /** See {@link Changes#scan}. */
  public OrderedStore.Cursor scan(byte[] from, byte[] to) {
    return changes.scan(from, to);
  }

  /**
   * @param old what {@link #get} gives for the key now
   * @param value kept as it is: nobody may write to it
   */
  public void put(byte[] key, byte[] old, byte[] value) {
    replaced(key, old, value);
    changes.put(key, value);
  }

  /**
   * @param old what {@link #get} gives for the key now
   */
  public void delete(byte[] key, byte[] old) {
    replaced(key, old, null);
    changes.delete(key);
  }

  /** Deletes a record whose key is only ever put once. */
  public void deletePutOnce(byte[] key, byte[] old) {
    replaced(key, old, null);
    changes.deletePutOnce(key);
  }

  /**
   * Puts a record under a key that never had one.
   *
   * @param value kept as it is: nobody may write to it
   * @return the record's hash, for {@link #deleteUnread}
   */
  public long putOnce(byte[] key, byte[] value) {
    long hash = RecordHash.of(key, value);
    changed(key, hash);
    changes.put(key, value);
    return hash;
  }

  /** Deletes a record whose key is only ever put once, and which needn't be read for that. */
  public void deleteUnread(byte[] key, long hash) {
    changed(key, -hash);
    changes.deletePutOnce(key);
  }

  private void replaced(byte[] key, byte[] old, byte[] value) {
    changed(key, RecordHash.of(key, value) - RecordHash.of(key, old));
  }

  private void changed(byte[] key, long difference) {
    sum += difference;
    scrub.replaced(key, difference);
  }
}
