package synod.storage.backup;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import synod.model.bytes.CodecException;
import synod.platform.concurrent.Causes;
import synod.storage.file.ExternalFiles;
import synod.storage.snapshot.SnapshotException;
import synod.store.StateBuilder;
import synod.store.backend.OrderedStore;

/**
 * A verified backup: a snapshot file written by Synod or by etcd 3.4 or later. An instance is
 * created only after the checksum and every record have been checked, so an invalid file never
 * causes a write. The file is read with memory only for the key hashes of one revision, and is not
 * kept open. Thread-safe; reading blocks on disk I/O.
 */
public final class BackupFile {
  /**
   * What a backup contains.
   *
   * @param revision the store's revision
   * @param compacted the last revision whose changes are not in the backup; 0 if there is none
   * @param versions the number of stored versions and deletions of keys
   * @param fingerprint a hash of the records that a restore uses, regardless of the file's layout
   */
  public record Summary(
      long revision,
      long compacted,
      long versions,
      long leases,
      int users,
      int roles,
      String fingerprint) {}

  private final Path file;
  private final Summary summary;
  private final BackupMetadata metadata;

  private BackupFile(Path file, boolean hasChecksum) {
    this.file = file;
    BackupContents contents = read(hasChecksum, null);
    summary = contents.summary();
    metadata = contents.metadata();
  }

  /**
   * Reads and checks a whole snapshot file.
   *
   * @throws SnapshotException if the file is unreadable, truncated, damaged or not a snapshot, or
   *     if its contents exceed a limit of the store
   */
  public static BackupFile verify(Path file) {
    return new BackupFile(file, true);
  }

  /** Like {@link #verify}, for the database in etcd's data directory, which has no checksum. */
  static BackupFile verifyDatabase(Path file) {
    return new BackupFile(file, false);
  }

  public Summary summary() {
    return summary;
  }

  /**
   * The ID of the cluster that wrote the backup; empty if it is unknown, as in etcd's snapshots.
   */
  public Optional<String> cluster() {
    return Optional.of(metadata.cluster()).filter(id -> !id.isEmpty());
  }

  /**
   * Writes the contents into an empty store.
   *
   * @return the slot after which the store's log continues
   * @throws SnapshotException if the file has changed since it was verified
   */
  public long loadInto(OrderedStore store) {
    BackupContents contents =
        read(false, new StateBuilder(store, summary.compacted(), metadata.logTime()));
    if (!contents.summary().equals(summary)) {
      throw unusable("it changed while it was being restored", null);
    }
    contents.finish();
    return contents.metadata().slot();
  }

  private BackupContents read(boolean checksSum, @Nullable StateBuilder state) {
    // Reading needs random access, and opening a pipe without a writer would block forever.
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw unusable(
          Files.isDirectory(file)
              ? "it is a directory"
              : "it is a pipe or a device; save the backup in a regular file first",
          null);
    }
    try (FileChannel channel = FileChannel.open(file)) {
      BoltReader.Source source = (at, into) -> fill(channel, at, into);
      return checksSum
          ? readChecked(source, channel.size())
          : new BackupContents(new BoltReader(source, channel.size()), state);
    } catch (NoSuchFileException e) {
      throw unusable("there is no such file", e);
    } catch (IOException e) {
      throw unusable(Causes.message(e), e);
    } catch (SnapshotException | CodecException | UncheckedIOException e) {
      throw unusable(Causes.message(e), e);
    }
  }

  private static BackupContents readChecked(BoltReader.Source file, long length) {
    ChecksummedSource source = new ChecksummedSource(file, length);
    BoltReader database = new BoltReader(source, length);
    source.requireChecksumAtEnd();
    BackupContents contents;
    try {
      contents = new BackupContents(database, null);
    } catch (SnapshotException | CodecException e) {
      source.verify(); // A wrong checksum is the better explanation.
      throw e;
    }
    source.verify();
    return contents;
  }

  private static void fill(FileChannel channel, long offset, ByteBuffer into) {
    ExternalFiles.progress();
    try {
      while (into.hasRemaining()) {
        if (channel.read(into, offset + into.position()) < 0) {
          throw new EOFException("the file became shorter while it was being read");
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private SnapshotException unusable(String reason, @Nullable Exception cause) {
    return new SnapshotException("backup " + file + " cannot be used: " + reason, cause);
  }

  @Override
  public String toString() {
    return "revision "
        + summary.revision()
        + " (key versions: "
        + summary.versions()
        + ", leases: "
        + summary.leases()
        + ", users: "
        + summary.users()
        + ", roles: "
        + summary.roles()
        + ")";
  }
}
