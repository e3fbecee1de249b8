package synod.store.expiry;

import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;

/**
 * An open lease.
 *
 * @param ttlMillis the time after which the lease expires unless it is renewed
 * @param renewedAt the log time when the lease was granted or last renewed
 * @param user the ordinary user who requested the lease; empty for an unrestricted client
 */
public record LeaseRecord(long id, long ttlMillis, long renewedAt, String user) {
  private static final int VERSION = 1;

  /** The last log time at which the lease is still open. */
  long deadline() {
    return renewedAt + ttlMillis;
  }

  LeaseRecord renewed(long logTime) {
    return new LeaseRecord(id, ttlMillis, logTime, user);
  }

  public static LeaseRecord decode(long id, byte[] stored) {
    ByteReader from = new ByteReader(stored);
    from.version(VERSION, "a stored lease");
    // Share one copy of the user name among all of the user's leases, because the names would
    // otherwise dominate memory use.
    LeaseRecord lease = new LeaseRecord(id, from.varint(), from.varint(), from.string().intern());
    from.end();
    return lease;
  }

  byte[] encode() {
    return new ByteWriter(32)
        .oneByte(VERSION)
        .varint(ttlMillis)
        .varint(renewedAt)
        .string(user)
        .toBytes();
  }
}
