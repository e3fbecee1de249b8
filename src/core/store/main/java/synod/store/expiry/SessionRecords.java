package synod.store.expiry;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.model.bytes.CodecException;
import synod.model.internal.KvLimits;
import synod.model.internal.SessionId;
import synod.store.backend.OrderedStore;
import synod.store.backend.StoreKeys;
import synod.store.backend.StoreReader;

/**
 * The stored records of sessions and their results, which are copied into a backup unchanged. An
 * instance validates the records of one backup, so that a state machine never loads a record that
 * it could not have written.
 */
public final class SessionRecords {
  private static final int PAGE_BYTES = 64 << 10;
  private static final int SESSION_KEY_BYTES = 1 + Long.BYTES + Integer.BYTES;
  private static final int MAX_SESSION_BYTES = 4 << 10;

  private final long highestNumber;
  private final long logTime;

  /** The highest sequence number for which each session may have a result. */
  private final Map<SessionId, Long> windowEnds = new HashMap<>();

  /**
   * @param highestNumber the highest first component that a session ID in the backup may have
   * @param logTime the backup's log time, in milliseconds
   */
  public SessionRecords(long highestNumber, long logTime) {
    this.highestNumber = highestNumber;
    this.logTime = logTime;
  }

  /**
   * Returns the next page of records in key order, or an empty list at the end.
   *
   * @param after the key of the last record that was read; null to start with the first
   */
  public static List<OrderedStore.Change> page(StoreReader store, byte @Nullable [] after) {
    byte[] from =
        after == null
            ? StoreKeys.start(StoreKeys.SESSIONS)
            : Arrays.copyOf(after, after.length + 1);
    List<OrderedStore.Change> page = new ArrayList<>();
    try (StoreReader.Cursor cursor = store.scan(from, StoreKeys.end(StoreKeys.RESULTS))) {
      for (long bytes = 0; bytes < PAGE_BYTES && cursor.next(); ) {
        byte[] key = cursor.key();
        byte[] value = cursor.value();
        page.add(new OrderedStore.Change(key, value));
        bytes += key.length + value.length;
      }
    }
    return page;
  }

  /**
   * Validates the next record in key order.
   *
   * @throws CodecException if the record is not a valid session or result record
   */
  public void check(byte[] key, byte[] value) {
    boolean isSession = key.length == SESSION_KEY_BYTES && key[0] == StoreKeys.SESSIONS;
    require(
        isSession || (key.length == SESSION_KEY_BYTES + Long.BYTES && key[0] == StoreKeys.RESULTS));
    long number = ByteBuffer.wrap(key).getLong(1);
    require(number > 0 && number <= highestNumber && key[1 + Long.BYTES] >= 0);
    SessionId id = StoreKeys.sessionId(key);
    if (isSession) {
      require(value.length <= MAX_SESSION_BYTES && windowEnds.size() < Sessions.MAX_OPEN);
      Session session = Session.decode(id, value);
      long ttl = session.deadline() - session.lastUsed();
      require(session.lastUsed() >= 0 && session.lastUsed() <= logTime);
      require(session.acknowledged() >= 0 && ttl > 0 && ttl <= KvLimits.MAX_TTL_MILLIS);
      windowEnds.put(id, session.windowEnd());
    } else {
      long sequence = StoreKeys.sequence(key);
      require(sequence > 0 && sequence <= windowEnds.getOrDefault(id, Long.MAX_VALUE));
      require(!Sessions.decodeResults(value).isEmpty());
    }
  }

  private static void require(boolean condition) {
    if (!condition) {
      throw new CodecException("a record of a session is invalid");
    }
  }
}
