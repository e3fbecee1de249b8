package synod.node.config;

import java.util.UUID;
import java.util.random.RandomGenerator;

/**
 * The id of a cluster: a UUID of version 7 (RFC 9562), which tells when the cluster formed and is
 * random otherwise.
 */
public final class ClusterId {
  private static final int VERSION = 7;

  private ClusterId() {}

  /** A new id. */
  public static String draw(long wallMillis, RandomGenerator random) {
    long high = wallMillis << 16 | VERSION << 12 | random.nextLong() & 0xfff;
    long low = random.nextLong() >>> 2 | Long.MIN_VALUE;
    return new UUID(high, low).toString();
  }

  /**
   * When the cluster formed, in milliseconds since 1970; 0 if the id doesn't hold it, such as one
   * chosen by an operator or an earlier program.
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
