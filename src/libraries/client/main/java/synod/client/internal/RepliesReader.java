package synod.client.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Splits the response to a batch into lists of replies. Each list has a four-byte length prefix.
 */
public final class RepliesReader {
  /**
   * Maximum size of a list of replies, in bytes. It exceeds the size of any list that a node sends.
   */
  private static final int MAX_BYTES = 64 << 20;

  private static final byte[] NOTHING = {};

  /**
   * Holds the part of the length prefix or list that has been received so far. Grows as bytes
   * arrive.
   */
  private byte[] buffer = NOTHING;

  private int filled;
  private int expected = Integer.BYTES;
  private boolean isInList;

  /**
   * Consumes received bytes.
   *
   * @return the next list, or null if it is still incomplete
   * @throws IOException if the length prefix is invalid
   */
  public byte @Nullable [] next(ByteBuffer from) throws IOException {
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
      throw new IOException("invalid length of a list of replies: " + expected + " bytes");
    }
    return isInList ? next(from) : whole;
  }
}
