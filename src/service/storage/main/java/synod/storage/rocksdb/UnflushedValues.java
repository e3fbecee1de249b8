package synod.storage.rocksdb;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Summarizes the values of the next flush, in order to decide where they are stored. Values that
 * share a block of a table compress best, because neighboring values are often similar, but
 * compaction rewrites them. A value in a blob file is compressed on its own and is not rewritten.
 * Large values therefore go into blob files, and so do medium values that do not compress, such as
 * encrypted ones. Not thread-safe.
 */
final class UnflushedValues {
  static final int MEDIUM_BYTES = 2 << 10;
  static final int LARGE_BYTES = 32 << 10;

  private static final int SAMPLE_BYTES = 128;

  /** A sample of random data has about 100 different bytes, and a sample of text has about 40. */
  private static final int MIN_RANDOM_VARIETY = 80;

  private long largeBytes;

  // The sizes of the medium values.
  private long randomBytes;
  private long compressibleBytes;

  private boolean hasDeletes;

  /**
   * @param value null for a delete
   */
  void add(byte @Nullable [] value) {
    if (value == null) {
      hasDeletes = true;
    } else if (value.length >= LARGE_BYTES) {
      largeBytes += value.length;
    } else if (value.length >= MEDIUM_BYTES && looksRandom(value)) {
      randomBytes += value.length;
    } else if (value.length >= MEDIUM_BYTES) {
      compressibleBytes += value.length;
    }
  }

  private static boolean looksRandom(byte[] value) {
    BitSet seen = new BitSet(1 << Byte.SIZE);
    for (int i = 0; i < SAMPLE_BYTES; i++) {
      seen.set(Byte.toUnsignedInt(value[value.length / 2 + i]));
    }
    return seen.cardinality() >= MIN_RANDOM_VARIETY;
  }

  boolean hasDeletes() {
    return hasDeletes;
  }

  /**
   * The size from which a value belongs in a blob file. RocksDB has one limit for a whole flush.
   */
  int minBlobBytes() {
    return isMostlyRandom() ? MEDIUM_BYTES : LARGE_BYTES;
  }

  /** The total size of the values that belong in a blob file, before compression. */
  long blobBytes() {
    return largeBytes + (isMostlyRandom() ? randomBytes + compressibleBytes : 0);
  }

  private boolean isMostlyRandom() {
    return randomBytes > compressibleBytes;
  }
}
