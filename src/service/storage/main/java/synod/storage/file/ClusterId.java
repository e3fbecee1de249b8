package synod.storage.file;

import java.util.UUID;
import java.util.random.RandomGenerator;

/**
 * Cluster ids. An id is a version 7 UUID (RFC 9562): the time at which the cluster formed, followed
 * by random bits.
 */
public final class ClusterId {
  private static final int VERSION = 7;

  private ClusterId() {}

  /** Generates a new id. */
  public static String generate(long wallMillis, RandomGenerator random) {
    long high = wallMillis << 16 | VERSION << 12 | random.nextLong() & 0xfff;
    long low = random.nextLong() >>> 2 | Long.MIN_VALUE;
    return new UUID(high, low).toString();
  }

  /**
   * Returns when the cluster formed, in milliseconds since the Unix epoch, or 0 if the id is not a
   * version 7 UUID, such as an id chosen by an operator.
   */
  public static long formedAtMillis(String id) {
    try {
      UUID uuid = UUID.fromString(id);
      return uuid.version() == VERSION ? uuid.getMostSignificantBits() >>> 16 : 0;
    } catch (IllegalArgumentException e) {
      return 0;
    }
  }
}
