package synod.storage.file;

import static java.util.Objects.requireNonNull;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Creates files and directories that only their owner can access, atomically and durably. All
 * methods block. On a file system without POSIX permissions, as on Windows, files inherit the
 * access rights of their directory.
 */
public final class DurableFiles {
  private static final Set<PosixFilePermission> OWNER =
      PosixFilePermissions.fromString("rwx------");

  private static final int BUSY_ATTEMPTS = 100;
  private static final Duration BUSY_PAUSE = Duration.ofMillis(10);

  /** An operation that changes nothing if it fails. */
  interface Attempt {
    void run() throws IOException;
  }

  private static final class SyncingStream extends FilterOutputStream {
    private static final int SYNC_BYTES = 16 << 20;

    private final FileChannel file;
    private long unsyncedBytes;

    SyncingStream(FileChannel file) {
      super(Channels.newOutputStream(file));
      this.file = file;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      out.write(bytes, offset, length);
      unsyncedBytes += length;
      if (unsyncedBytes >= SYNC_BYTES) {
        file.force(false);
        unsyncedBytes = 0;
      }
    }
  }

  private DurableFiles() {}

  /**
   * Replaces a file's content atomically and durably. A crash during the call leaves the old
   * content, if any.
   */
  public static void replace(Path file, byte[] content) throws IOException {
    Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
    try (OutputStream out = create(temporary)) {
      out.write(content);
    }
    commit(temporary, file);
  }

  /** Like {@link #replace(Path, byte[])}, for text in UTF-8. */
  public static void replace(Path file, String text) throws IOException {
    replace(file, text.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Opens a new file for {@link #commit}. An existing file is deleted first, because it may be a
   * link or be accessible to others. A large file is synced as it grows, because syncing it all at
   * once would stall the log of a node on the same disk.
   */
  public static OutputStream create(Path temporary) throws IOException {
    Files.deleteIfExists(temporary);
    return new SyncingStream(
        FileChannel.open(
            temporary,
            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
            permissions(temporary, "rw-------")));
  }

  /** Gives a completely written file its final name, atomically and durably. */
  public static void commit(Path temporary, Path file) throws IOException {
    syncFile(temporary);
    renameDurably(temporary, file);
  }

  /**
   * Renames a file whose content is durable. Invariant: on return, the new name survives a power
   * failure. On Windows, where a directory cannot be synced, syncing the renamed file writes the
   * NTFS journal to disk.
   */
  public static void renameDurably(Path from, Path file) throws IOException {
    rename(from, file);
    if (isPosix(file)) {
      syncDirectory(parent(file));
    } else {
      syncFile(file);
    }
  }

  /**
   * Renames a file or directory atomically, but not durably. Windows refuses while a reader, such
   * as another thread or a virus scanner, has the file or a part of the directory open. There, this
   * method retries for about a second.
   */
  public static void rename(Path from, Path to) throws IOException {
    retry(
        isPosix(from) ? 1 : BUSY_ATTEMPTS,
        () -> Files.move(from, to, StandardCopyOption.ATOMIC_MOVE));
  }

  /** Deletes a file or an empty directory. On Windows, it retries like {@link #rename}. */
  public static void delete(Path file) throws IOException {
    retry(isPosix(file) ? 1 : BUSY_ATTEMPTS, () -> Files.delete(file));
  }

  /**
   * Repeats an operation while it fails in one of the ways in which Windows reports a busy file.
   */
  static void retry(int attempts, Attempt attempt) throws IOException {
    for (int left = attempts - 1; ; left--) {
      try {
        attempt.run();
        return;
      } catch (FileSystemException e) {
        boolean mayBeBusy =
            e instanceof AccessDeniedException || e.getClass() == FileSystemException.class;
        if (left == 0 || !mayBeBusy) {
          throw e;
        }
        LockSupport.parkNanos(BUSY_PAUSE.toNanos());
      }
    }
  }

  /** Returns the directory that contains a file, which must not be the root directory. */
  public static Path parent(Path file) {
    return requireNonNull(file.toAbsolutePath().getParent(), "the root directory has no parent");
  }

  /** Makes the content of a file durable. */
  public static void syncFile(Path file) throws IOException {
    try (FileChannel written = FileChannel.open(file, StandardOpenOption.WRITE)) {
      written.force(true);
    }
  }

  /** Creates a directory durably. Its parent must exist. */
  public static void createDirectory(Path directory) throws IOException {
    Files.createDirectory(directory, permissions(directory, "rwx------"));
    syncDirectory(parent(directory));
  }

  /** Like {@link #createDirectory}, but another node may create the directory at the same time. */
  public static void createSharedDirectory(Path directory) throws IOException {
    try {
      createDirectory(directory);
    } catch (FileAlreadyExistsException e) {
      if (!Files.isDirectory(directory)) {
        throw e;
      }
      syncDirectory(parent(directory)); // The other node may not have synced it yet.
    }
  }

  /** Durably creates a directory and any missing parents. */
  public static void createDirectories(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      createDirectories(parent(directory));
      createSharedDirectory(directory);
    }
  }

  /** Removes all permissions of the group and of other users. */
  public static void restrictToOwner(Path path) throws IOException {
    if (!isPosix(path)) {
      return;
    }
    Set<PosixFilePermission> permissions = new HashSet<>(Files.getPosixFilePermissions(path));
    if (permissions.retainAll(OWNER)) {
      Files.setPosixFilePermissions(path, permissions);
    }
  }

  /** Recursively deletes a file or directory if it exists. */
  public static void deleteTree(Path path) throws IOException {
    if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    List<Path> files;
    try (Stream<Path> walk = Files.walk(path)) {
      files = walk.sorted(Comparator.reverseOrder()).toList();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    for (Path file : files) {
      delete(file);
    }
  }

  /**
   * Makes the creation, renaming and deletion of files in a directory durable. This does nothing on
   * Windows, where Java cannot open a directory. NTFS journals these changes in order, so they
   * become durable when a file that was changed later is synced.
   */
  public static void syncDirectory(Path directory) throws IOException {
    if (!isPosix(directory)) {
      return;
    }
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  private static FileAttribute<?>[] permissions(Path path, String permissions) {
    return isPosix(path)
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        }
        : new FileAttribute<?>[0];
  }

  /** Whether the path is on a POSIX file system, which is not the case on Windows. */
  public static boolean isPosix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }
}
