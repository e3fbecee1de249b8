package synod.storage.backup;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The file format of bbolt, the database in which etcd stores its data. A file consists of pages.
 * The first two are meta pages, which refer to a B+ tree that lists the buckets. Each bucket is
 * another B+ tree. Numbers are little-endian.
 *
 * <pre>
 * page            id:8 kind:2 elements:2 overflow pages:4, then the elements, then their data
 * branch element  offset of the key from the element:4 key length:4 child page:8
 * leaf element    flags:4 offset of the key from the element:4 key length:4 value length:4
 * bucket value    root page:8 sequence:8, then a leaf page if the root is 0
 * meta            magic:4 version:4 page size:4 flags:4 bucket value:16 free list page:8
 *                 number of pages:8 transaction:8 checksum:8
 * </pre>
 */
final class Bolt {
  static final int MAGIC = 0xED0CDAED;
  static final int VERSION = 2;

  static final int HEADER_BYTES = 16;
  static final int ELEMENT_BYTES = 16;
  static final int BUCKET_BYTES = 16;

  /** The offset of the checksum in a meta page. */
  static final int CHECKSUM_AT = HEADER_BYTES + 56;

  static final short BRANCH = 1;
  static final short LEAF = 2;
  static final short META = 4;
  static final short FREE_LIST = 16;

  /** The flag of a leaf element whose value is a bucket. */
  static final int IS_BUCKET = 1;

  /**
   * The transaction number in the files that {@link BoltWriter} creates. Any write by bbolt
   * increases the number.
   */
  static final long FIRST_TRANSACTION = 1;

  private Bolt() {}

  static ByteBuffer buffer(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Computes the FNV-1a checksum of a meta page. */
  static long checksum(ByteBuffer meta) {
    long hash = 0xcbf29ce484222325L;
    for (int i = HEADER_BYTES; i < CHECKSUM_AT; i++) {
      hash = (hash ^ (meta.get(i) & 0xff)) * 0x100000001b3L;
    }
    return hash;
  }
}
