package synod.store.backend;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * A fast, non-cryptographic 64-bit hash of a record: it detects accidental damage, not forgery. The
 * stored state depends on it, so it never changes.
 */
public final class RecordHash {
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  // Odd numbers without a pattern, the golden ratio's fraction for one.
  private static final long SEED = 0x9e3779b97f4a7c15L;
  private static final long FACTOR = 0xd6e8feb86659fd93L;

  /**
   * Longer values are reduced with CRC-32C first, which processors compute several times faster.
   */
  private static final int MAX_MIXED_BYTES = 256;

  private RecordHash() {}

  /** Returns the hash of a record. */
  public static long of(byte[] key, byte[] value) {
    if (value.length <= MAX_MIXED_BYTES) {
      return finish(add(add(SEED, key), value));
    }
    CRC32C crc = new CRC32C();
    crc.update(value);
    return finish(mix(mix(add(SEED, key), value.length), crc.getValue()));
  }

  /** With the length, so that no two lists of parts look the same. */
  private static long add(long before, byte[] part) {
    long hash = mix(before, part.length);
    int at = 0;
    for (; at + Long.BYTES <= part.length; at += Long.BYTES) {
      hash = mix(hash, (long) LONGS.get(part, at));
    }
    long rest = 0;
    for (; at < part.length; at++) {
      rest = rest << 8 | part[at] & 0xff;
    }
    return mix(hash, rest);
  }

  /** Each step can be undone when either input is known: no information is lost on the way. */
  private static long mix(long hash, long word) {
    return Long.rotateLeft((hash ^ word) * FACTOR, 29) + SEED;
  }

  private static long finish(long hash) {
    long mixed = (hash ^ hash >>> 32) * FACTOR;
    mixed = (mixed ^ mixed >>> 29) * FACTOR;
    return mixed ^ mixed >>> 32;
  }
}
