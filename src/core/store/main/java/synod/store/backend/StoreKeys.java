package synod.store.backend;

import java.nio.ByteBuffer;
import java.util.Arrays;
import synod.model.internal.AccessControl;
import synod.model.internal.SessionId;

/**
 * The layout of the replicated state in its {@link OrderedStore}: the first byte of a key is its
 * space, numbers are big-endian so that they sort. Other first bytes are unused. Every record but a
 * client's value begins with a format version.
 *
 * <pre>
 *   a damage             why this replica must not serve: {@link synod.store.DamageMark}
 *   a renumber           present if the state needs a {@link synod.store.Renumbering}
 *   b lease key          present if the key is attached to the lease
 *   c attributes         {@link synod.store.MemberAttributes}
 *   c epoch              {@link synod.store.Epoch}, from the first membership change on
 *   c lineage            the runs of the {@link synod.store.LeaderHistory}
 *   e lease              an open lease: {@link synod.store.expiry.Leases}
 *   h revision position  {@link synod.store.mvcc.Change}
 *   k key                the key's latest {@link synod.store.mvcc.KeyVersion}
 *   m state              {@link StateRecord}
 *   r base               {@link synod.store.Restores.Restore}
 *   s session            {@link synod.store.expiry.Session}
 *   t session sequence   the results of a session's commands up to that sequence number
 *   u sers               {@link AccessControl}
 *   v revision position  the value that this change put
 * </pre>
 */
public final class StoreKeys {
  public static final byte EPOCH = 'c';
  public static final byte HISTORY = 'h';
  public static final byte KEYS = 'k';
  public static final byte LEASED = 'b';
  public static final byte LEASES = 'e';
  public static final byte RESTORES = 'r';
  public static final byte SESSIONS = 's';
  public static final byte RESULTS = 't';
  public static final byte ACCESS = 'u';
  public static final byte VALUES = 'v';

  private static final byte ALARM = 'a';
  private static final byte META = 'm';
  private static final int LEASE_BYTES = 1 + Long.BYTES;
  private static final int SESSION_BYTES = 1 + Long.BYTES + Integer.BYTES;

  private StoreKeys() {}

  /**
   * Returns the prefixes of the key spaces that are identical on all replicas at the same slot, in
   * key order.
   */
  public static byte[] replicated() {
    return new byte[] {
      LEASED, EPOCH, LEASES, HISTORY, KEYS, RESTORES, SESSIONS, RESULTS, ACCESS, VALUES
    };
  }

  public static byte[] key(byte[] key) {
    return ByteBuffer.allocate(1 + key.length).put(KEYS).put(key).array();
  }

  public static byte[] value(long revision, int position) {
    return pair(VALUES, revision, position);
  }

  public static byte[] history(long revision, int position) {
    return pair(HISTORY, revision, position);
  }

  private static byte[] pair(byte space, long first, int second) {
    return ByteBuffer.allocate(1 + Long.BYTES + Integer.BYTES)
        .put(space)
        .putLong(first)
        .putInt(second)
        .array();
  }

  /** Extracts the client-visible key from a store key. */
  public static byte[] clientKey(byte[] storeKey) {
    return Arrays.copyOfRange(storeKey, 1, storeKey.length);
  }

  public static byte[] state() {
    return new byte[] {META, 's', 't', 'a', 't', 'e'};
  }

  public static byte[] access() {
    return new byte[] {ACCESS, 's', 'e', 'r', 's'};
  }

  public static byte[] epoch() {
    return new byte[] {EPOCH, 'e', 'p', 'o', 'c', 'h'};
  }

  public static byte[] leaderHistory() {
    return new byte[] {EPOCH, 'l', 'i', 'n', 'e', 'a', 'g', 'e'};
  }

  public static byte[] attributes() {
    return new byte[] {EPOCH, 'a', 't', 't', 'r', 'i', 'b', 'u', 't', 'e', 's'};
  }

  public static byte[] damage() {
    return new byte[] {ALARM, 'd', 'a', 'm', 'a', 'g', 'e'};
  }

  public static byte[] renumbering() {
    return new byte[] {ALARM, 'r', 'e', 'n', 'u', 'm', 'b', 'e', 'r'};
  }

  public static byte[] restore(long base) {
    return ByteBuffer.allocate(1 + Long.BYTES).put(RESTORES).putLong(base).array();
  }

  public static long base(byte[] restoreKey) {
    return ByteBuffer.wrap(restoreKey).getLong(1);
  }

  public static byte[] lease(long id) {
    return ByteBuffer.allocate(LEASE_BYTES).put(LEASES).putLong(id).array();
  }

  public static byte[] leased(long lease, byte[] key) {
    return ByteBuffer.allocate(LEASE_BYTES + key.length)
        .put(LEASED)
        .putLong(lease)
        .put(key)
        .array();
  }

  /** Returns the exclusive upper bound of the store keys that list a lease's attached keys. */
  public static byte[] endOfLeased(long lease) {
    return leased(lease + 1, new byte[0]);
  }

  /** Extracts the lease ID from the store key of a lease or of a key attachment. */
  public static long leaseId(byte[] storeKey) {
    return ByteBuffer.wrap(storeKey).getLong(1);
  }

  /** Extracts the client-visible key from the store key that attaches it to a lease. */
  public static byte[] leasedKey(byte[] storeKey) {
    return Arrays.copyOfRange(storeKey, LEASE_BYTES, storeKey.length);
  }

  public static byte[] session(SessionId id) {
    return pair(SESSIONS, id.slot(), id.index());
  }

  public static byte[] result(SessionId id, long sequence) {
    return ByteBuffer.allocate(SESSION_BYTES + Long.BYTES)
        .put(RESULTS)
        .putLong(id.slot())
        .putInt(id.index())
        .putLong(sequence)
        .array();
  }

  /** Extracts the session ID from the store key of a session or of its results. */
  public static SessionId sessionId(byte[] sessionKey) {
    ByteBuffer key = ByteBuffer.wrap(sessionKey);
    return new SessionId(key.getLong(1), key.getInt(1 + Long.BYTES));
  }

  public static long sequence(byte[] resultKey) {
    return ByteBuffer.wrap(resultKey).getLong(SESSION_BYTES);
  }

  /** Returns the inclusive lower bound for scanning a key space. */
  public static byte[] start(byte space) {
    return new byte[] {space};
  }

  /** Returns the exclusive upper bound for scanning a key space. */
  public static byte[] end(byte space) {
    return new byte[] {(byte) (space + 1)};
  }
}
