package synod.storage.snapshot;

import java.security.MessageDigest;
import synod.storage.file.Sha256;

/**
 * The form in which clients of etcd fetch a snapshot and store it: filled up with zeros to whole
 * sectors, and followed by the SHA-256 of all that. {@code etcdctl} refuses any other length.
 */
public final class SnapshotFrame {
  private static final int SECTOR_BYTES = 512;
  private static final int DIGEST_BYTES = 32;

  private SnapshotFrame() {}

  /** The length of so many bytes once they are filled up. */
  public static long filled(long bytes) {
    return (bytes + SECTOR_BYTES - 1) / SECTOR_BYTES * SECTOR_BYTES;
  }

  /** For the SHA-256 at the end. */
  public static MessageDigest digest() {
    return Sha256.digest();
  }

  /** The length of a file with a snapshot of so many bytes. */
  static long fileBytes(long snapshotBytes) {
    return filled(snapshotBytes) + DIGEST_BYTES;
  }
}
