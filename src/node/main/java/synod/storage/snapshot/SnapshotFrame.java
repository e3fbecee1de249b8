package synod.storage.snapshot;

import java.security.MessageDigest;
import synod.storage.file.Sha256;

/**
 * The format in which etcd's clients fetch and store a snapshot. The snapshot is padded with zeros
 * to whole sectors and followed by the SHA-256 of the padded data. {@code etcdctl} rejects a file
 * of any other length.
 */
public final class SnapshotFrame {
  private static final int SECTOR_BYTES = 512;
  private static final int DIGEST_BYTES = 32;

  private SnapshotFrame() {}

  /** Returns the given length rounded up to whole sectors. */
  public static long filled(long bytes) {
    return (bytes + SECTOR_BYTES - 1) / SECTOR_BYTES * SECTOR_BYTES;
  }

  /** Creates the digest for the trailing SHA-256. */
  public static MessageDigest digest() {
    return Sha256.digest();
  }

  /** The file length for a snapshot of this size. */
  static long fileBytes(long snapshotBytes) {
    return filled(snapshotBytes) + DIGEST_BYTES;
  }
}
