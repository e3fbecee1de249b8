package synod.store.expiry;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.model.internal.AccessControl;
import synod.model.internal.Command;
import synod.model.internal.KvLimits;
import synod.model.internal.Principal;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.SessionId;

/**
 * An open session, which tracks its last use, its acknowledged sequence number and its retained
 * results. The results themselves are in the store, except for those of the current log entry.
 *
 * <p>Invariant: every retained result's sequence number is within {@link KvLimits#SESSION_WINDOW}
 * after {@code acknowledged}, so no two results map to the same position in the bit sets.
 *
 * <p>Invariant: a stored record contains results with consecutive sequence numbers, so a result is
 * in the first record that ends at or after its number.
 */
public final class Session {
  /** The estimated heap usage of an open session, without the names of its holder. */
  public static final long FIXED_BYTES = 1_000;

  private static final int VERSION = 1;

  private final SessionId id;
  private final long ttlMillis;
  private final Holder holder;
  private final long[] kept = new long[KvLimits.SESSION_WINDOW / Long.SIZE];

  /** A bit set that marks each retained result that is the last one in its stored record. */
  private final long[] last = new long[KvLimits.SESSION_WINDOW / Long.SIZE];

  /**
   * The consecutive results that have not been stored yet. {@code freshLast} is the sequence number
   * of the last result.
   */
  private List<Result> fresh = new ArrayList<>();

  private long freshLast;
  private int freshBytes;

  private long lastUsed;
  private long acknowledged;
  private boolean unsaved;

  /** The session's record in the store, null if it has none yet. */
  private byte @Nullable [] stored;

  /**
   * The holder of a session.
   *
   * @param client see {@link Command.OpenSession}
   * @param node the node whose gateway opened the session
   * @param user the user who opened the session; {@link Principal#NOBODY} if authentication was
   *     disabled
   */
  public record Holder(String client, String node, Principal user) {

    public boolean isClient() {
      return !client.isEmpty();
    }
  }

  Session(SessionId id, long ttlMillis, Holder holder, long lastUsed, long acknowledged) {
    this.id = id;
    this.ttlMillis = ttlMillis;
    this.holder = holder;
    this.lastUsed = lastUsed;
    this.acknowledged = acknowledged;
  }

  /** Decodes a session without its results, which have their own records. */
  public static Session decode(SessionId id, byte[] stored) {
    ByteReader from = new ByteReader(stored);
    from.version(VERSION, "a stored session");
    long ttlMillis = from.varint();
    long lastUsed = from.varint();
    long acknowledged = from.varint();
    Holder holder =
        new Holder(from.string(), from.string(), new Principal(from.string(), from.varint()));
    Session session = new Session(id, ttlMillis, holder, lastUsed, acknowledged);
    from.end();
    session.stored = stored;
    return session;
  }

  byte @Nullable [] stored() {
    return stored;
  }

  void stored(byte[] record) {
    stored = record;
  }

  byte[] encode() {
    return new ByteWriter(64)
        .oneByte(VERSION)
        .varint(ttlMillis)
        .varint(lastUsed)
        .varint(acknowledged)
        .string(holder.client())
        .string(holder.node())
        .string(holder.user().user())
        .varint(holder.user().credentialRevision())
        .toBytes();
  }

  /**
   * Whether a command may use this session. Without this check, one client could use up the
   * sequence numbers of a second client, whose commands would then be treated as retries and never
   * applied.
   *
   * @param node the node whose gateway sent the command
   */
  public boolean admits(Command sent, String node, AccessControl access) {
    Command.Authorized authorized = sent instanceof Command.Authorized by ? by : null;
    if (!holder.isClient()) {
      return holder.node().equals(node) && (authorized == null || !authorized.choosesSession());
    }
    Principal sender = authorized == null ? Principal.NOBODY : authorized.principal();
    return access.isUnrestricted(sender) || holder.user().equals(sender);
  }

  /** Converts the session for a query response. */
  Query.OpenSession toSummary(long logTime, long results) {
    return new Query.OpenSession(
        id, holder.client(), holder.node(), ttlMillis, Math.max(0, logTime - lastUsed), results);
  }

  /**
   * Estimates the session's heap usage, including its entries in the session tables. Each name
   * counts twice: as a string and in the stored record.
   */
  long heapBytes() {
    return FIXED_BYTES
        + 3L * (holder.client().length() + holder.node().length() + holder.user().user().length());
  }

  Holder holder() {
    return holder;
  }

  SessionId id() {
    return id;
  }

  /** The last log time at which the session is still open. */
  long deadline() {
    return lastUsed + ttlMillis;
  }

  long lastUsed() {
    return lastUsed;
  }

  void use(long logTime) {
    lastUsed = logTime;
  }

  /** The sequence number up to which the client has received all results. */
  long acknowledged() {
    return acknowledged;
  }

  /**
   * Advances the acknowledged sequence number. The caller must first discard the results up to that
   * number.
   */
  void acknowledge(long sequence) {
    acknowledged = sequence;
  }

  /** The highest sequence number within the session's current window. */
  long windowEnd() {
    return acknowledged > Long.MAX_VALUE - KvLimits.SESSION_WINDOW
        ? Long.MAX_VALUE
        : acknowledged + KvLimits.SESSION_WINDOW;
  }

  public boolean keeps(long sequence) {
    return sequence > acknowledged
        && sequence <= windowEnd()
        && (kept[word(sequence)] & bit(sequence)) != 0;
  }

  /**
   * Records that the given number of results, ending at {@code sequence}, were stored as one
   * record.
   */
  void stored(long sequence, int results) {
    for (long each = sequence; each > Math.max(acknowledged, sequence - results); each--) {
      kept[word(each)] |= bit(each);
    }
    last[word(sequence)] |= bit(sequence);
  }

  /** The last sequence number in the stored record that contains the given result. */
  long lastOfRecord(long sequence) {
    long end = sequence;
    while (!endsRecord(end)) {
      end++;
    }
    return end;
  }

  /** Whether a retained result is the last one in its stored record. */
  boolean endsRecord(long sequence) {
    return (last[word(sequence)] & bit(sequence)) != 0;
  }

  /**
   * Discards a result that is being acknowledged.
   *
   * @return whether the result was the last one in a stored record, which can then be deleted
   */
  boolean forget(long sequence) {
    boolean isLast = endsRecord(sequence);
    kept[word(sequence)] &= ~bit(sequence);
    last[word(sequence)] &= ~bit(sequence);
    return isLast;
  }

  /**
   * Whether a new result can be stored in the same record as the results that have not been stored
   * yet.
   */
  boolean joins(long sequence, int bytes) {
    return sequence == freshLast + 1 && freshBytes + bytes <= Sessions.RECORD_BYTES;
  }

  /**
   * Retains a result in memory until it is stored.
   *
   * @param bytes the approximate size of the result
   */
  void keep(long sequence, Result result, int bytes) {
    kept[word(sequence)] |= bit(sequence);
    fresh.add(result);
    freshLast = sequence;
    freshBytes += bytes;
  }

  List<Result> fresh() {
    return fresh;
  }

  long freshLast() {
    return freshLast;
  }

  int freshBytes() {
    return freshBytes;
  }

  /**
   * Returns the result with the given sequence number if it has not been stored yet; otherwise
   * null.
   */
  @Nullable Result fresh(long sequence) {
    long index = sequence - (freshLast - fresh.size() + 1);
    return index >= 0 && index < fresh.size() ? fresh.get((int) index) : null;
  }

  /** Discards the results buffered in memory, after they have been stored or acknowledged. */
  void clearFresh() {
    // Allocate a new list, because a cleared list would keep its capacity.
    fresh = new ArrayList<>();
    freshBytes = 0;
  }

  /** Whether the session has changes that are not in the store yet. */
  boolean unsaved() {
    return unsaved;
  }

  void unsaved(boolean isUnsaved) {
    unsaved = isUnsaved;
  }

  private static int word(long sequence) {
    return (int) (sequence % KvLimits.SESSION_WINDOW) / Long.SIZE;
  }

  private static long bit(long sequence) {
    return 1L << sequence;
  }
}
