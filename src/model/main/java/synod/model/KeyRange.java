package synod.model;

import java.util.Arrays;
import java.util.Objects;

/**
 * Keys that lie side by side in the order of their bytes, named as etcd names them. The bytes are
 * shared: nobody writes to them.
 *
 * @param key the first one
 * @param end the first key behind them; empty for {@code key} alone, a single zero byte for all
 *     keys from {@code key} on. A range that ends before it begins has no keys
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

  /** One key alone. */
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

  /** Whether it has one key, whatever the store holds. */
  public boolean isOneKey() {
    return end.length == 0;
  }

  /** Whether it has all keys from the first on. */
  public boolean isOpen() {
    return Arrays.equals(end, NO_END);
  }

  /** Whether it has no keys, whatever the store holds. */
  public boolean isEmpty() {
    return !isOneKey() && !isOpen() && Arrays.compareUnsigned(end, key) <= 0;
  }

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
