package synod.storage.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import synod.platform.concurrent.Causes;

/**
 * An exclusive lock on a data directory, implemented as an operating system lock on the file {@code
 * LOCK}, which also contains the owner's process id. The lock is released when the process exits
 * for any reason.
 */
public final class DirectoryLock implements AutoCloseable {
  /**
   * The directories that this process has locked. The set is checked before the lock file is
   * opened, because on POSIX systems closing any descriptor of a file releases all of the process's
   * locks on that file.
   */
  private static final Set<Path> HELD = new HashSet<>();

  /**
   * The lock covers the file from this offset on. On Windows, other processes cannot read locked
   * bytes, and they need the process id for their error message.
   */
  private static final long UNLOCKED_BYTES = 64;

  private final Path directory;
  private final FileChannel channel;

  private DirectoryLock(Path directory, FileChannel channel) {
    this.directory = directory;
    this.channel = channel;
  }

  /**
   * @throws StorageRefusedException if the directory is locked already, or cannot be locked
   */
  public static DirectoryLock acquire(Path path) {
    synchronized (HELD) {
      try {
        Path directory = path.toRealPath();
        if (HELD.contains(directory)) {
          throw inUse(path, String.valueOf(ProcessHandle.current().pid()));
        }
        DirectoryLock lock = acquire(path, directory);
        HELD.add(directory);
        return lock;
      } catch (IOException e) {
        throw new StorageRefusedException(
            "data directory " + path + " cannot be locked: " + Causes.message(e), e);
      }
    }
  }

  private static DirectoryLock acquire(Path path, Path directory) throws IOException {
    Path file = directory.resolve("LOCK");
    FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      FileLock lock = channel.tryLock(UNLOCKED_BYTES, Long.MAX_VALUE - UNLOCKED_BYTES, false);
      if (lock == null) {
        throw inUse(path, Files.readString(file).strip());
      }
      channel.truncate(0);
      String pid = ProcessHandle.current().pid() + "\n";
      channel.write(ByteBuffer.wrap(pid.getBytes(StandardCharsets.US_ASCII)));
      return new DirectoryLock(directory, channel);
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  /**
   * Returns the ID of the process on this machine that has locked a directory; empty if there is
   * none, or if this user cannot read the directory.
   */
  public static Optional<Long> holder(Path path) {
    synchronized (HELD) {
      try {
        if (HELD.contains(path.toRealPath())) {
          return Optional.of(ProcessHandle.current().pid());
        }
        Path file = path.resolve("LOCK");
        long pid = Long.parseLong(Files.readString(file).strip());
        // Testing a free lock holds it for a moment, which could fail the start of a node.
        if (ProcessHandle.of(pid).isEmpty()) {
          return Optional.empty();
        }
        // A copy of the directory has the process ID too, but not the lock.
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
          return channel.tryLock(UNLOCKED_BYTES, 1, true) == null
              ? Optional.of(pid)
              : Optional.empty();
        }
      } catch (IOException | NumberFormatException neverLockedOrUnreadable) {
        return Optional.empty();
      }
    }
  }

  private static StorageRefusedException inUse(Path path, String pid) {
    return new StorageRefusedException(
        "data directory "
            + path
            + " is in use by "
            + (pid.isEmpty() ? "another process" : "process " + pid)
            + "; stop that process, or use another directory");
  }

  @Override
  public void close() {
    synchronized (HELD) {
      if (HELD.remove(directory)) {
        try {
          channel.close();
        } catch (IOException e) {
          throw new StorageFailure("cannot unlock data directory " + directory, e);
        }
      }
    }
  }
}
