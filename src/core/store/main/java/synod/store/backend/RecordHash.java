package synod.store.backend;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * A fast, non-cryptographic 64-bit hash of a record. It detects accidental corruption, but not
 * tampering. The algorithm must never change, because the stored state depends on it.
 */
public final class RecordHash {
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  // Odd constants with irregular bit patterns. The seed is the fractional part of the golden
  // ratio.
  private static final long SEED = 0x9e3779b97f4a7c15L;
  private static final long FACTOR = 0xd6e8feb86659fd93L;

  /**
   * Values longer than this number of bytes are first condensed to a CRC-32C checksum, which is
   * several times faster to compute than the record hash.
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

  /**
   * Hashes a part together with its length, so that different lists of parts never produce the same
   * hash input.
   */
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

  /**
   * Mixes a word into the hash. The operation is invertible given either input, so it loses no
   * information.
   */
  private static long mix(long hash, long word) {
    return Long.rotateLeft((hash ^ word) * FACTOR, 29) + SEED;
  }

  private static long finish(long hash) {
    long mixed = (hash ^ hash >>> 32) * FACTOR;
    mixed = (mixed ^ mixed >>> 29) * FACTOR;
    return mixed ^ mixed >>> 32;
  }
}
