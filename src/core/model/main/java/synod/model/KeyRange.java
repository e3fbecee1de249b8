package synod.model;

import java.util.Arrays;
import java.util.Objects;

/**
 * A contiguous range of keys in unsigned byte order, specified as in etcd. The arrays are shared
 * and must not be modified.
 *
 * @param key the start of the range, inclusive
 * @param end the end of the range, exclusive; empty for only {@code key}, or a single zero byte for
 *     all keys from {@code key} on. A range that ends before it starts is empty
 */
public record KeyRange(byte[] key, byte[] end) {
  private static final byte[] ONLY_KEY = {};
  private static final byte[] NO_END = {0};

  /** All keys. */
  public static final KeyRange ALL = new KeyRange(NO_END, NO_END);

  public KeyRange {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(end, "end");
  }

  /** Returns the range that contains only the given key. */
  public static KeyRange of(byte[] key) {
    return new KeyRange(key, ONLY_KEY);
  }

  /** All keys that begin with a prefix, which may be empty. */
  public static KeyRange withPrefix(byte[] prefix) {
    int last = prefix.length - 1;
    while (last >= 0 && prefix[last] == (byte) 0xff) {
      last--;
    }
    byte[] first = prefix.length == 0 ? NO_END : prefix;
    if (last < 0) {
      return new KeyRange(first, NO_END);
    }
    byte[] end = Arrays.copyOf(prefix, last + 1);
    end[last]++;
    return new KeyRange(first, end);
  }

  /** Whether the range specifies a single key, whether or not that key exists. */
  public boolean isOneKey() {
    return end.length == 0;
  }

  /** Whether the range has no upper bound. */
  public boolean isOpen() {
    return Arrays.equals(end, NO_END);
  }

  /** Whether the range cannot contain any key. */
  public boolean isEmpty() {
    return !isOneKey() && !isOpen() && Arrays.compareUnsigned(end, key) <= 0;
  }

  /** Whether a key is in this range. */
  public boolean contains(byte[] other) {
    return isOneKey()
        ? Arrays.equals(key, other)
        : Arrays.compareUnsigned(other, key) >= 0
            && (isOpen() || Arrays.compareUnsigned(other, end) < 0);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof KeyRange that
        && Arrays.equals(key, that.key)
        && Arrays.equals(end, that.end);
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(key) + Arrays.hashCode(end);
  }
}
