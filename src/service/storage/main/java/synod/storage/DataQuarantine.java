package synod.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import synod.membership.NodeRecord;
import synod.platform.concurrent.Causes;
import synod.storage.file.DirectoryLock;
import synod.storage.file.DurableFiles;
import synod.storage.file.Identity;
import synod.storage.file.StorageRefusedException;
import synod.storage.rocksdb.StateStorage;

/**
 * Moves the contents of a damaged data directory into a subdirectory. The directory itself may be a
 * mount point, so it cannot be renamed. Nothing is deleted.
 */
public final class DataQuarantine {
  /** The name of the subdirectories, which a number follows. */
  public static final String PREFIX = "damaged-";

  /** The number of repairs after which a disk counts as failing. */
  private static final int MAX_REPAIRS = 2;

  /** The beginnings of the names of the directories with data, including their temporary names. */
  private static final List<String> DATA =
      List.of(
          Identity.FILE,
          DataDirectory.ACCEPTOR,
          StateStorage.DIRECTORY,
          DataDirectory.CHECKPOINTS,
          "incoming");

  private DataQuarantine() {}

  /** Returns why no further data may be moved aside in a data directory; empty if it may. */
  public static Optional<String> whyFull(Path directory) {
    return free(directory).isPresent()
        ? Optional.empty()
        : Optional.of(
            "This disk has been repaired before, and probably keeps failing. Replace it, or move the directories "
                + directory.resolve(PREFIX)
                + "*"
                + " elsewhere to allow another repair");
  }

  private static Optional<Path> free(Path directory) {
    return paths(directory).filter(path -> !Files.exists(path)).findFirst();
  }

  private static Stream<Path> paths(Path directory) {
    return IntStream.rangeClosed(1, MAX_REPAIRS)
        .mapToObj(number -> directory.resolve(PREFIX + number));
  }

  /** The file that holds the directory's next identity while its data is being moved aside. */
  private static Path nextIdentity(Path aside) {
    return aside.resolveSibling(aside.getFileName() + "." + Identity.FILE);
  }

  /**
   * Moves the data aside, and gives the emptied directory a new record. The record is written
   * first, so that after a crash the next start {@linkplain #finish finishes} the move. Blocks.
   *
   * @return the subdirectory that contains the data
   * @throws StorageRefusedException if the directory is in use or cannot be written
   */
  public static Path moveAside(Path directory, String cluster, String node, NodeRecord next) {
    return moveAside(directory, cluster, node, next, step -> {});
  }

  /**
   * @param step called with each step's name before it runs, so that tests can inject failures
   */
  @SuppressWarnings("try") // the lock is only held
  static Path moveAside(
      Path directory, String cluster, String node, NodeRecord next, Consumer<String> step) {
    try (DirectoryLock lock = DirectoryLock.acquire(directory)) {
      Path aside =
          free(directory)
              .orElseThrow(() -> new StorageRefusedException(whyFull(directory).orElseThrow()));
      step.accept("record");
      Identity.create(nextIdentity(aside), cluster, node, next);
      finish(directory, step);
      return aside;
    }
  }

  /** Completes a move that has begun. The caller must hold the directory's lock. */
  static void finish(Path directory, Consumer<String> step) {
    Path aside =
        paths(directory).filter(path -> Files.exists(nextIdentity(path))).findFirst().orElse(null);
    if (aside == null) {
      return;
    }
    try {
      if (!Files.exists(aside)) {
        step.accept("create");
        DurableFiles.createDirectory(aside);
      }
      try (Stream<Path> files = Files.list(directory)) {
        for (Path file : files.toList()) {
          // If the target exists, the file belongs to the new, empty data.
          Path target = aside.resolve(file.getFileName());
          if (DATA.stream().anyMatch(file.getFileName().toString()::startsWith)
              && !Files.exists(target)) {
            step.accept("move " + file.getFileName());
            Files.move(file, target);
          }
        }
      }
      DurableFiles.syncDirectory(aside);
      DurableFiles.syncDirectory(directory);
      step.accept("create log and state");
      DataDirectory.createLogAndState(directory);
      step.accept("identify");
      Files.move(
          nextIdentity(aside), directory.resolve(Identity.FILE), StandardCopyOption.ATOMIC_MOVE);
      DurableFiles.syncDirectory(directory);
    } catch (IOException e) {
      throw new StorageRefusedException(
          "the data in " + directory + " cannot be moved aside: " + Causes.message(e), e);
    }
  }
}
