package synod.benchmarks.load;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Generates the keys of a benchmark run. The keys are distinct, of equal length, and consist of
 * lower-case hexadecimal digits. They are scrambled, so that keys with consecutive indexes aren't
 * adjacent in the store.
 */
public final class KeyGenerator {
  private static final byte[] DIGITS = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);
  private static final int BITS_PER_DIGIT = 4;
  private static final int DIGITS_MAX = Long.SIZE / BITS_PER_DIGIT;
  private static final long FACTOR = 0x9E3779B97F4A7C15L;

  private final byte[] prefix;
  private final int count;
  private final int bytes;
  private final int bits;

  /**
   * @throws IllegalArgumentException if there aren't that many keys of this length
   */
  public KeyGenerator(int count, int bytes) {
    this("", count, bytes);
  }

  /** Creates keys that consist of a prefix followed by {@code bytes} more bytes. */
  KeyGenerator(String prefix, int count, int bytes) {
    this.prefix = prefix.getBytes(StandardCharsets.US_ASCII);
    this.count = count;
    this.bytes = bytes;
    this.bits = BITS_PER_DIGIT * Math.min(bytes, DIGITS_MAX);
    if (bits < Integer.SIZE && count > 1L << bits) {
      throw new IllegalArgumentException(
          "there are only " + (1L << bits) + " keys of " + bytes + " bytes, not " + count);
    }
  }

  public int count() {
    return count;
  }

  /** The key with this zero-based index. */
  byte[] key(int number) {
    byte[] key = Arrays.copyOf(prefix, prefix.length + bytes);
    long left = mix(number);
    for (int i = prefix.length; i < key.length; i++) {
      key[i] = DIGITS[(int) left & 15];
      left >>>= BITS_PER_DIGIT;
    }
    return key;
  }

  /**
   * Scrambles a number. Each step is a bijection on the numbers below 2^bits, so distinct inputs
   * give distinct outputs.
   */
  private long mix(long number) {
    long mask = -1L >>> (Long.SIZE - bits);
    long mixed = number * FACTOR & mask;
    mixed ^= mixed >>> (bits / 2);
    return mixed * FACTOR & mask;
  }
}
