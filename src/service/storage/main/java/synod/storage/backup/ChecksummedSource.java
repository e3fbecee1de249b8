package synod.storage.backup;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import synod.storage.file.Sha256;
import synod.storage.snapshot.SnapshotException;

/**
 * Reads a snapshot file, and meanwhile computes its checksum. The checksum advances by as many
 * bytes as the caller has read. A caller that reads the file in order therefore shares the
 * operating system's cache with it, and a large file is read from the disk only once. Not
 * thread-safe.
 */
final class ChecksummedSource implements BoltReader.Source {
  private static final int SECTOR_BYTES = 512;
  private static final int PART_BYTES = 256 << 10;

  private final BoltReader.Source file;

  /** The offset of the stored checksum. */
  private final long end;

  private final MessageDigest digest = Sha256.digest();
  private final ByteBuffer part = ByteBuffer.allocate(PART_BYTES);
  private long readBytes;
  private long hashedBytes;

  ChecksummedSource(BoltReader.Source file, long length) {
    this.file = file;
    end = length - BackupWriter.DIGEST_BYTES;
  }

  @Override
  public void read(long offset, ByteBuffer into) {
    readBytes += into.remaining();
    file.read(offset, into);
    hashUpTo(Math.min(readBytes, end));
  }

  private void hashUpTo(long offset) {
    while (hashedBytes < offset) {
      file.read(hashedBytes, part.clear().limit((int) Math.min(PART_BYTES, end - hashedBytes)));
      hashedBytes += part.limit();
      digest.update(part.flip());
    }
  }

  /**
   * @throws SnapshotException if the file's length shows that it has no checksum
   */
  void requireChecksumAtEnd() {
    if (end % SECTOR_BYTES != 0) {
      throw new SnapshotException(
          "it does not end with a checksum, so it is truncated or was copied from a data directory;"
              + " create a snapshot with \"synod backup\" or \"etcdctl snapshot save\"");
    }
  }

  /**
   * Hashes the rest of the file. May be called only once.
   *
   * @throws SnapshotException if the checksum is wrong
   */
  void verify() {
    hashUpTo(end);
    ByteBuffer stored = ByteBuffer.allocate(BackupWriter.DIGEST_BYTES);
    file.read(end, stored);
    BoltReader.require(
        MessageDigest.isEqual(digest.digest(), stored.array()), "its SHA-256 checksum is wrong");
  }
}
