package synod.store.backend;

import java.nio.ByteBuffer;
import java.util.Arrays;
import synod.model.AccessControl;
import synod.model.KeyRange;
import synod.model.SessionId;

/**
 * The layout of the replicated state in its {@link OrderedStore}: the first byte of a key is its
 * space, numbers are big-endian so that they sort. Other first bytes are unused. Every value but a
 * log entry's begins with a format version.
 *
 * <pre>
 *   a damage                     why this replica must not serve: see {@link synod.store.DamageMark}
 *   a renumber                   there if the state needs a {@link synod.store.Renumbering}
 *   b lease key                  there if the key belongs to the lease: {@link synod.store.expiry.Leases}
 *   c epoch                      {@link synod.store.Epoch}, from the first change of members on
 *   e lease                      {@code Lease}
 *   h revision                   the changes of an entry whose last one this is: {@link synod.store.mvcc.History}
 *   k key                        {@link synod.store.mvcc.KeyRecord}
 *   l slot                       the chosen log entry, as it came
 *   m state                      {@link StateRecord}
 *   r base                       {@link synod.store.Restores.Restore}
 *   s slot index                 {@link synod.store.expiry.Session}
 *   s slot index sequence        the result of that command of the session, and perhaps of those
 *                                right before it: {@link synod.store.expiry.Sessions}
 *   u                            {@link AccessControl}
 *   v revision key               the key's value of that revision, if it is large: {@link synod.store.mvcc.KeyRecord}
 * </pre>
 */
public final class StoreKeys {
  public static final byte EPOCH = 'c';
  public static final byte HISTORY = 'h';
  public static final byte KEYS = 'k';
  public static final byte LEASED = 'b';
  public static final byte LEASES = 'e';
  public static final byte LOG = 'l';
  public static final byte RESTORES = 'r';
  public static final byte SESSIONS = 's';
  public static final byte ACCESS = 'u';
  public static final byte VALUES = 'v';

  private static final byte ALARM = 'a';
  private static final byte META = 'm';
  private static final int LEASE_BYTES = 1 + Long.BYTES;
  private static final int SESSION_BYTES = 1 + Long.BYTES + Integer.BYTES;

  private StoreKeys() {}

  public static byte[] key(byte[] key) {
    return ByteBuffer.allocate(1 + key.length).put(KEYS).put(key).array();
  }

  public static byte[] value(long revision, byte[] key) {
    return ByteBuffer.allocate(1 + Long.BYTES + key.length)
        .put(VALUES)
        .putLong(revision)
        .put(key)
        .array();
  }

  /** The bound behind the keys of a range that isn't of one key alone. */
  public static byte[] behind(KeyRange range) {
    return range.isOpen() ? end(KEYS) : key(range.end());
  }

  /** The key that the client knows. */
  public static byte[] clientKey(byte[] storeKey) {
    return Arrays.copyOfRange(storeKey, 1, storeKey.length);
  }

  public static byte[] log(long slot) {
    return ByteBuffer.allocate(1 + Long.BYTES).put(LOG).putLong(slot).array();
  }

  public static long slot(byte[] logKey) {
    return ByteBuffer.wrap(logKey).getLong(1);
  }

  public static byte[] state() {
    return new byte[] {META, 's', 't', 'a', 't', 'e'};
  }

  public static byte[] access() {
    return new byte[] {ACCESS};
  }

  public static byte[] epoch() {
    return new byte[] {EPOCH, 'e', 'p', 'o', 'c', 'h'};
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

  public static byte[] history(long revision) {
    return ByteBuffer.allocate(1 + Long.BYTES).put(HISTORY).putLong(revision).array();
  }

  public static long revision(byte[] historyKey) {
    return ByteBuffer.wrap(historyKey).getLong(1);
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

  /** The bound behind the keys of a lease. */
  public static byte[] behindLeased(long lease) {
    return leased(lease + 1, new byte[0]);
  }

  /** The id in the key of a lease, or of a key that belongs to it. */
  public static long leaseId(byte[] storeKey) {
    return ByteBuffer.wrap(storeKey).getLong(1);
  }

  /** The key that belongs to the lease. */
  public static byte[] leasedKey(byte[] storeKey) {
    return Arrays.copyOfRange(storeKey, LEASE_BYTES, storeKey.length);
  }

  public static byte[] session(SessionId id) {
    return ByteBuffer.allocate(SESSION_BYTES)
        .put(SESSIONS)
        .putLong(id.slot())
        .putInt(id.index())
        .array();
  }

  public static byte[] result(SessionId id, long sequence) {
    return ByteBuffer.allocate(SESSION_BYTES + Long.BYTES)
        .put(SESSIONS)
        .putLong(id.slot())
        .putInt(id.index())
        .putLong(sequence)
        .array();
  }

  /** Whether a key of the sessions' space is that of a session itself and not of a result. */
  public static boolean isSession(byte[] sessionKey) {
    return sessionKey.length == SESSION_BYTES;
  }

  public static SessionId sessionId(byte[] sessionKey) {
    ByteBuffer key = ByteBuffer.wrap(sessionKey);
    return new SessionId(key.getLong(1), key.getInt(1 + Long.BYTES));
  }

  public static long sequence(byte[] resultKey) {
    return ByteBuffer.wrap(resultKey).getLong(SESSION_BYTES);
  }

  /** The lowest key of a space, to scan from. */
  public static byte[] start(byte space) {
    return new byte[] {space};
  }

  /** The bound behind a space, to scan to. */
  public static byte[] end(byte space) {
    return new byte[] {(byte) (space + 1)};
  }
}
