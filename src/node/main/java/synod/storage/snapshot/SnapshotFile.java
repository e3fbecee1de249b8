package synod.storage.snapshot;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import synod.paxos.Snapshot;

/**
 * A backup: a file that contains a snapshot's stream, optionally in a {@link SnapshotFrame}. The
 * file is not kept open. Thread-safe. All methods except the accessors block on the disk.
 */
public final class SnapshotFile {
  private static final int PART = 1 << 18;

  private final Path file;
  private final SnapshotContents contents;
  private final Snapshot snapshot;

  private SnapshotFile(Path file, SnapshotContents contents) {
    this.file = file;
    this.contents = contents;
    this.snapshot = contents.snapshot();
  }

  /**
   * Reads a backup's header and checks the file's length.
   *
   * @throws SnapshotException if the file is unreadable, is not a snapshot, has the wrong length or
   *     has an unsupported format
   */
  public static SnapshotFile open(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] beginning = in.readNBytes(SnapshotContents.MAX_BYTES);
      int length =
          SnapshotContents.length(beginning, beginning.length)
              .orElseThrow(() -> new SnapshotException("it is cut off"));
      SnapshotFile opened =
          new SnapshotFile(file, SnapshotContents.decode(Arrays.copyOf(beginning, length)));
      long bytes = Files.size(file);
      if (bytes != opened.snapshot.bytes()
          && bytes != SnapshotFrame.fileBytes(opened.snapshot.bytes())) {
        throw new SnapshotException(
            (bytes < opened.snapshot.bytes() ? "it is cut off" : "it has too much")
                + ": found "
                + bytes
                + " bytes, expected "
                + opened.snapshot.bytes());
      }
      return opened;
    } catch (IOException | SnapshotException e) {
      throw unusable(file, e);
    }
  }

  private static SnapshotException unusable(Path file, Exception e) {
    String why = e instanceof SnapshotException ? e.getMessage() : e.toString();
    return new SnapshotException("backup " + file + " can't be used: " + why, e);
  }

  public Snapshot snapshot() {
    return snapshot;
  }

  /** The name of the backup's cluster. */
  public String cluster() {
    return contents.cluster();
  }

  /** The store's revision in the backup. */
  public long revision() {
    return contents.revision();
  }

  /**
   * Reads the whole file and compares every part of it with its checksum.
   *
   * @throws SnapshotException naming the part that is wrong
   */
  public void verify() {
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file), PART)) {
      in.skipNBytes(contents.encode().length);
      for (SnapshotContents.Part part : contents.files()) {
        String checksum = FileChecksum.of(in, part.bytes());
        if (!checksum.equals(part.checksum())) {
          throw new SnapshotException(
              "its part "
                  + part.name()
                  + " is damaged: found checksum "
                  + checksum
                  + ", expected "
                  + part.checksum());
        }
      }
    } catch (IOException | SnapshotException e) {
      throw unusable(file, e);
    }
  }

  /** Copies the whole stream. */
  public void copyTo(IncomingSnapshot incoming) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      long offset = 0;
      while (offset < snapshot.bytes()) {
        byte[] part = in.readNBytes((int) Math.min(PART, snapshot.bytes() - offset));
        if (part.length == 0) {
          throw new EOFException(file + " has become shorter");
        }
        offset = incoming.keep(snapshot, offset, part);
      }
    }
  }

  @Override
  public String toString() {
    return snapshot + " (revision " + contents.revision() + ") of cluster " + contents.cluster();
  }
}
