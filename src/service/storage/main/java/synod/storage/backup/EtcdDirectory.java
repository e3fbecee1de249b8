package synod.storage.backup;

import static synod.storage.backup.EtcdSchema.parse;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import synod.etcd.messages.EtcdFiles.ConfChange;
import synod.etcd.messages.EtcdFiles.RaftEntry;
import synod.etcd.messages.EtcdFiles.WalRecord;
import synod.storage.snapshot.SnapshotException;

/**
 * Inspects a data directory of etcd without changing it. The database in such a directory may lack
 * acknowledged writes that are only in the write-ahead log or on other members. It is therefore
 * used only if the log proves that etcd has not run since {@code etcdutl snapshot restore}.
 */
public final class EtcdDirectory {
  /** The subdirectory that contains all of etcd's data. */
  public static final String MEMBER = "member";

  private static final String FIRST_LOG = "0000000000000000-0000000000000000.wal";

  /**
   * Maximum size of a log record. A restore writes only small records: one per member and a few
   * more.
   */
  private static final int MAX_RECORD_BYTES = 64 << 10;

  private static final int MAX_MEMBERS = 256;

  private static final int ENTRY_RECORD = 2;
  private static final int SNAPSHOT_RECORD = 5;
  private static final int MEMBERSHIP_ENTRY = 1;

  private EtcdDirectory() {}

  /** Whether etcd or etcdutl has stored data in the directory. */
  public static boolean exists(Path directory) {
    return Files.isDirectory(directory.resolve(MEMBER).resolve("snap"))
        || Files.isDirectory(directory.resolve(MEMBER).resolve("wal"));
  }

  /**
   * Reads and checks the database of a directory that has {@link #restoredMembers}. Blocks.
   *
   * @throws SnapshotException if the database cannot be used
   */
  public static BackupFile verifyDatabase(Path directory) {
    return BackupFile.verifyDatabase(directory.resolve(MEMBER).resolve("snap").resolve("db"));
  }

  /**
   * Returns etcd's JSON description of each cluster member that etcdutl recorded when it restored
   * the directory. The list is empty if etcd may have run since the restore.
   */
  public static List<byte[]> restoredMembers(Path directory) {
    Path logs = directory.resolve(MEMBER).resolve("wal");
    Path first = logs.resolve(FIRST_LOG);
    try (Stream<Path> files = Files.list(logs);
        DataInputStream in =
            new DataInputStream(new BufferedInputStream(Files.newInputStream(first)))) {
      return files.filter(file -> file.toString().endsWith(".wal")).count() == 1
          ? members(in)
          : List.of();
    } catch (IOException | SnapshotException e) {
      // An unreadable log cannot prove that the directory is freshly restored.
      return List.of();
    }
  }

  /** A restore logs one entry for each member, and then a snapshot record. */
  private static List<byte[]> members(DataInputStream log) throws IOException {
    List<byte[]> members = new ArrayList<>();
    long type = 0;
    while (log.available() > 0) {
      // The top byte of a frame's little-endian length holds the number of padding bytes.
      long frame = Long.reverseBytes(log.readLong());
      long length = frame & ~(0xffL << 56);
      if (frame == 0) {
        break;
      } else if (length > MAX_RECORD_BYTES || members.size() > MAX_MEMBERS) {
        return List.of();
      }
      WalRecord record = parse(WalRecord.parser(), log.readNBytes((int) length));
      log.skipNBytes(frame < 0 ? (frame >>> 56) & 7 : 0);
      type = record.getType();
      if (type == ENTRY_RECORD) {
        RaftEntry entry = parse(RaftEntry.parser(), record.getData().toByteArray());
        if (entry.getType() != MEMBERSHIP_ENTRY) {
          return List.of();
        }
        ConfChange change = parse(ConfChange.parser(), entry.getData().toByteArray());
        members.add(change.getContext().toByteArray());
      }
    }
    return type == SNAPSHOT_RECORD ? members : List.of();
  }
}
