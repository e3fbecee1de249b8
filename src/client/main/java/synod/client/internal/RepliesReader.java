package synod.client.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Splits the response to a batch into lists of replies, each prefixed with its length in four
 * bytes.
 */
public final class RepliesReader {
  /** Limit on the length of a list, above that of any that nodes send. */
  private static final int MAX_BYTES = 64 << 20;

  private static final byte[] NOTHING = {};

  /** The part of the length, or of the list, that has arrived. It grows as bytes arrive. */
  private byte[] buffer = NOTHING;

  private int filled;
  private int expected = Integer.BYTES;
  private boolean isInList;

  /**
   * Reads further bytes.
   *
   * @return the next list; null if it isn't complete
   * @throws IOException if this isn't a node's response
   */
  public byte[] next(ByteBuffer from) throws IOException {
    int bytes = Math.min(from.remaining(), expected - filled);
    if (filled + bytes > buffer.length) {
      buffer = Arrays.copyOf(buffer, Math.min(expected, 4 * (filled + bytes)));
    }
    from.get(buffer, filled, bytes);
    filled += bytes;
    if (filled < expected) {
      return null;
    }
    byte[] whole = buffer;
    buffer = NOTHING;
    filled = 0;
    isInList = !isInList;
    expected = isInList ? ByteBuffer.wrap(whole).getInt() : Integer.BYTES;
    if (expected <= 0 || expected > MAX_BYTES) {
      throw new IOException("a list of replies of " + expected + " bytes");
    }
    return isInList ? next(from) : whole;
  }
}
