package synod.store.expiry;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.model.internal.AccessControl;
import synod.model.internal.KvLimits;
import synod.model.internal.Principal;
import synod.model.internal.Result;
import synod.model.internal.SessionId;
import synod.model.request.ResultCodec;
import synod.store.backend.ChecksummedStore;
import synod.store.backend.RecordHash;
import synod.store.backend.StoreKeys;
import synod.store.backend.StoreReader;

/**
 * The table of open sessions, which makes retries idempotent. A retry of an applied command is
 * answered from this table instead of being applied again, as long as the session is open and the
 * client has not acknowledged the result. The sessions and an index of their results are in memory;
 * the results are in the store.
 */
public final class Sessions {

  /** Maximum number of open sessions. */
  public static final int MAX_OPEN = 10_000;

  /**
   * The number of sessions reserved for gateways. Each gateway needs its own session to serve
   * clients that have none.
   */
  public static final int RESERVED = 1_000;

  /** Maximum number of open sessions per client. */
  public static final int MAX_OF_CLIENT = 2_000;

  /**
   * Approximate size limit for a record that contains several results. Records are kept small
   * because a retry reads the whole record.
   */
  static final int RECORD_BYTES = 16 * 1024;

  /** The format version of a result record, which contains a count followed by the results. */
  private static final int VERSION = 1;

  private final ChecksummedStore records;
  private final ObsoleteResults obsolete;
  private final Map<SessionId, Session> open = new HashMap<>();

  /** The number of clients' open sessions in each of the {@link #groups}. */
  private final Map<List<String>, Integer> held = new HashMap<>();

  private final TreeSet<Session> byDeadline =
      new TreeSet<>(Comparator.comparingLong(Session::deadline).thenComparing(Session::id));
  private final List<Session> unsaved = new ArrayList<>();
  private long heapBytes;

  private Sessions(ChecksummedStore records) {
    this.records = records;
    this.obsolete = new ObsoleteResults(records);
  }

  /** Loads the open sessions, and finds the results that are still to be deleted. */
  public static Sessions load(ChecksummedStore records) {
    Sessions sessions = new Sessions(records);
    try (StoreReader.Cursor cursor =
        records.scan(StoreKeys.start(StoreKeys.SESSIONS), StoreKeys.end(StoreKeys.SESSIONS))) {
      while (cursor.next()) {
        sessions.add(Session.decode(StoreKeys.sessionId(cursor.key()), cursor.value()));
      }
    }
    try (StoreReader.Cursor cursor =
        records.scan(StoreKeys.start(StoreKeys.RESULTS), StoreKeys.end(StoreKeys.RESULTS))) {
      while (cursor.next()) {
        byte[] key = cursor.key();
        byte[] record = cursor.value();
        sessions.obsolete.stored(key, RecordHash.of(key, record), record.length);
        SessionId id = StoreKeys.sessionId(key);
        long sequence = StoreKeys.sequence(key);
        Session session = sessions.get(id);
        if (session != null && sequence > session.acknowledged()) {
          session.stored(sequence, beginResults(new ByteReader(record)));
        } else {
          sessions.obsolete.deleteLater(id, sequence);
        }
      }
    }
    return sessions;
  }

  /**
   * Starts processing a log entry by expiring the sessions that have been unused for longer than
   * their TTL.
   */
  public void beginEntry(long logTime) {
    obsolete.beginEntry();
    while (!byDeadline.isEmpty() && byDeadline.first().deadline() < logTime) {
      close(byDeadline.first());
    }
  }

  /** Whether no session expires by the given log time, and results can be deleted unread. */
  public boolean needsNoReads(long logTime) {
    return (byDeadline.isEmpty() || byDeadline.first().deadline() >= logTime)
        && obsolete.needsNoReads();
  }

  /** Opens a session, unless a limit on open sessions has been reached. */
  public Result open(SessionId id, long ttlMillis, Session.Holder holder, long logTime) {
    if (!hasRoom(holder)) {
      return new Result.TooManySessions();
    }
    long ttl = Math.max(KvLimits.MIN_TTL_MILLIS, Math.min(ttlMillis, KvLimits.MAX_TTL_MILLIS));
    Session session = new Session(id, ttl, holder, logTime, 0);
    add(session);
    saveLater(session);
    return new Result.SessionOpened(id, ttl);
  }

  /**
   * Returns an error result if access control does not allow the given client to open a session.
   */
  public Optional<Result> refusal(Principal client, AccessControl access) {
    AccessControl.Verdict verdict = access.authorize(client);
    if (verdict != AccessControl.Verdict.ALLOWED) {
      return Optional.of(new Result.NotPermitted(verdict));
    }
    int ofUser = held.getOrDefault(List.of("", client.user()), 0);
    return access.isUnrestricted(client)
            || access.mayHoldMore(client, ofUser, MAX_OPEN - RESERVED - open.size())
        ? Optional.empty()
        : Optional.of(new Result.TooManySessions());
  }

  /**
   * Returns the groups whose session limits apply to the given holder: one group for the user, and
   * one for the combination of address and user.
   */
  private static List<List<String>> groups(Session.Holder holder) {
    String user = holder.user().user();
    return List.of(List.of("", user), List.of(holder.client(), user));
  }

  private boolean hasRoom(Session.Holder holder) {
    List<String> client = List.of(holder.client(), holder.user().user());
    return holder.isClient()
        ? open.size() < MAX_OPEN - RESERVED && held.getOrDefault(client, 0) < MAX_OF_CLIENT
        : open.size() < MAX_OPEN;
  }

  private void add(Session session) {
    open.put(session.id(), session);
    heapBytes += session.heapBytes();
    byDeadline.add(session);
    if (session.holder().isClient()) {
      groups(session.holder()).forEach(group -> held.merge(group, 1, Integer::sum));
    }
  }

  /** The estimated heap usage of the open sessions, in bytes. */
  public long heapBytes() {
    return heapBytes;
  }

  /** The size in bytes of the stored results, including obsolete results. */
  public long resultBytes() {
    return obsolete.storedBytes();
  }

  /** Whether results of acknowledged commands or ended sessions remain to be deleted. */
  public boolean hasObsoleteResults() {
    return !obsolete.isEmpty();
  }

  /** Returns the session, or null if it is unknown or has expired. */
  public @Nullable Session get(SessionId id) {
    return open.get(id);
  }

  /** Postpones the session's expiry. */
  public void renew(Session session, long logTime) {
    if (session.lastUsed() != logTime) {
      byDeadline.remove(session);
      session.use(logTime);
      byDeadline.add(session);
      saveLater(session);
    }
  }

  /** Discards the session's results up to the given sequence number. */
  public void acknowledge(Session session, long upTo) {
    if (upTo > session.acknowledged()) {
      forgetResults(session, Math.min(upTo, session.windowEnd()));
      session.acknowledge(upTo);
      saveLater(session);
    }
  }

  /** Returns the result for a retried command; empty if the command is new. */
  public Optional<Result> answer(Session session, long sequence) {
    if (sequence <= session.acknowledged()) {
      return Optional.of(new Result.AlreadyAcknowledged());
    }
    if (!session.keeps(sequence)) {
      return Optional.empty();
    }
    Result fresh = session.fresh(sequence);
    return Optional.of(fresh == null ? stored(session, sequence) : fresh);
  }

  private Result stored(Session session, long sequence) {
    long last = session.lastOfRecord(sequence);
    List<Result> results =
        decodeResults(requireNonNull(records.get(StoreKeys.result(session.id(), last))));
    return results.get(results.size() - 1 - (int) (last - sequence));
  }

  static List<Result> decodeResults(byte[] record) {
    ByteReader from = new ByteReader(record);
    int count = beginResults(from);
    if (count > KvLimits.SESSION_WINDOW) {
      throw from.malformed("too many results");
    }
    List<Result> results = new ArrayList<>();
    for (int left = count; left > 0; left--) {
      results.add(ResultCodec.readResult(from));
    }
    from.end();
    return results;
  }

  /** Reads the number of results in a record. */
  private static int beginResults(ByteReader from) {
    from.version(VERSION, "a record of results");
    return from.intVarint();
  }

  /** Retains a command's result for retries. */
  public void record(Session session, long sequence, Result result) {
    int bytes = expectedSize(result);
    if (!session.joins(sequence, bytes)) {
      storeFresh(session);
    }
    session.keep(sequence, result, bytes);
    saveLater(session);
  }

  private void storeFresh(Session session) {
    List<Result> results = session.fresh();
    if (results.isEmpty()) {
      return;
    }
    ByteWriter to = new ByteWriter(session.freshBytes()).oneByte(VERSION).varint(results.size());
    results.forEach(result -> ResultCodec.writeResult(to, result));
    byte[] record = to.toBytes();
    byte[] key = StoreKeys.result(session.id(), session.freshLast());
    obsolete.stored(key, records.putNew(key, record), record.length);
    obsolete.added(record.length);
    session.stored(session.freshLast(), results.size());
    session.clearFresh();
  }

  /** Closes a session immediately and discards its results. */
  public void close(Session session) {
    forgetResults(session, session.windowEnd());
    byDeadline.remove(session);
    open.remove(session.id());
    heapBytes -= session.heapBytes();
    if (session.holder().isClient()) {
      for (List<String> group : groups(session.holder())) {
        held.computeIfPresent(group, (same, count) -> count == 1 ? null : count - 1);
      }
    }
    if (session.stored() != null) {
      records.delete(StoreKeys.session(session.id()), session.stored());
    }
  }

  /**
   * Finishes a log entry. Writes each session that the entry used, together with its new results,
   * and deletes some obsolete results.
   */
  public void endEntry() {
    for (Session session : unsaved) {
      session.unsaved(false);
      if (open.containsKey(session.id())) {
        storeFresh(session);
        byte[] record = session.encode();
        records.put(StoreKeys.session(session.id()), session.stored(), record);
        session.stored(record);
      }
    }
    unsaved.clear();
    obsolete.endEntry();
  }

  private void saveLater(Session session) {
    if (!session.unsaved()) {
      session.unsaved(true);
      unsaved.add(session);
    }
  }

  private void forgetResults(Session session, long upTo) {
    for (long before = session.acknowledged(); before < upTo; before++) {
      long sequence = before + 1;
      if (session.keeps(sequence) && session.forget(sequence)) {
        obsolete.delete(session.id(), sequence);
      }
    }
    if (session.freshLast() <= upTo) {
      session.clearFresh();
    }
  }

  /**
   * Returns the approximate size of a result in bytes, which determines how results are grouped
   * into records.
   */
  public static int expectedSize(Result result) {
    if (result instanceof Result.LeasesRenewed renewed) {
      return 32 + 4 * renewed.ttlsMillis().size();
    }
    return result instanceof Result.Transacted done
        ? 32 + done.succeeded().size() + 4 * done.deleted().size()
        : 32;
  }
}
