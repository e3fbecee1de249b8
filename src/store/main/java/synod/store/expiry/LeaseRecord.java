package synod.store.expiry;

import synod.bytes.ByteReader;
import synod.bytes.ByteWriter;
import synod.model.Command;
import synod.model.KvLimits;

/**
 * An open lease.
 *
 * @param ttlMillis it ends when it wasn't renewed for longer than this
 * @param renewedAt the log's time when it was granted or last renewed
 * @param size of all its keys: see {@link #sizeOf}
 * @param client see {@link Command.GrantLease}
 */
record LeaseRecord(long id, long ttlMillis, long renewedAt, int size, String client) {
  private static final int VERSION = 1;

  /** The size of a key in its lease, with the most that its record has beside it. */
  static int sizeOf(byte[] key) {
    return key.length + KvLimits.MAX_INLINE_BYTES;
  }

  /** The last moment of the log's time at which the lease is still open. */
  long deadline() {
    return renewedAt + ttlMillis;
  }

  LeaseRecord renewed(long logTime) {
    return new LeaseRecord(id, ttlMillis, logTime, size, client);
  }

  LeaseRecord resized(int newSize) {
    return new LeaseRecord(id, ttlMillis, renewedAt, newSize, client);
  }

  static LeaseRecord decode(long id, byte[] stored) {
    ByteReader from = new ByteReader(stored);
    from.version(VERSION, "a stored lease");
    // All leases of a client share its name, as it would take more memory than the rest.
    LeaseRecord lease =
        new LeaseRecord(id, from.varint(), from.varint(), from.intVarint(), from.string().intern());
    from.end();
    return lease;
  }

  byte[] encode() {
    return new ByteWriter(32)
        .oneByte(VERSION)
        .varint(ttlMillis)
        .varint(renewedAt)
        .varint(size)
        .string(client)
        .toBytes();
  }
}
