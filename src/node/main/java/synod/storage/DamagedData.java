package synod.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import synod.paxos.acceptor.Formation;
import synod.storage.file.DirectoryLock;
import synod.storage.file.DurableFiles;
import synod.storage.file.Identity;
import synod.storage.file.StorageRefusedException;
import synod.storage.rocksdb.StateStorage;

/**
 * Moves the contents of a damaged data directory into a subdirectory. The directory itself may be a
 * mount point, so it cannot be renamed. Nothing is deleted.
 */
public final class DamagedData {
  /** The name of the subdirectories, which a number follows. */
  public static final String PREFIX = "damaged-";

  /** The number of repairs after which a disk counts as failing. */
  private static final int MAX_REPAIRS = 2;

  /** The beginnings of the names of the directories with data, including their temporary names. */
  private static final List<String> DATA =
      List.of(
          DataDirectory.ACCEPTOR, StateStorage.DIRECTORY, DataDirectory.CHECKPOINTS, "incoming");

  private DamagedData() {}

  /** Whether no further data may be moved aside in a data directory. */
  public static boolean isFull(Path directory) {
    return free(directory).isEmpty();
  }

  private static Optional<Path> free(Path directory) {
    return IntStream.rangeClosed(1, MAX_REPAIRS)
        .mapToObj(number -> directory.resolve(PREFIX + number))
        .filter(path -> !Files.exists(path))
        .findFirst();
  }

  /** The ID of the cluster that a directory belongs to; empty if its identity is unreadable. */
  public static Optional<String> clusterId(Path directory) {
    try {
      return Identity.clusterIdIn(directory);
    } catch (StorageRefusedException e) {
      return Optional.empty();
    }
  }

  /**
   * Moves the data aside. The directory first gets a new identity with a new disk ID, so that after
   * a crash the rest of the data can neither vote nor form a cluster. Blocks.
   *
   * @param lost the status of a member that has lost its data
   * @return the subdirectory that contains the data
   * @throws StorageRefusedException if the directory is in use or cannot be written
   */
  @SuppressWarnings("try") // the lock is only held
  public static Path moveAside(Path directory, String cluster, String node, Formation.Report lost) {
    try (DirectoryLock lock = DirectoryLock.acquire(directory)) {
      Path aside = free(directory).orElseThrow();
      DurableFiles.createDirectory(aside);
      if (Files.exists(directory.resolve(Identity.FILE))) {
        Files.copy(directory.resolve(Identity.FILE), aside.resolve(Identity.FILE));
      }
      Identity.create(directory, cluster, node, lost);
      try (Stream<Path> files = Files.list(directory)) {
        for (Path file : files.toList()) {
          if (DATA.stream().anyMatch(file.getFileName().toString()::startsWith)) {
            Files.move(file, aside.resolve(file.getFileName()));
          }
        }
      }
      DurableFiles.syncDirectory(aside);
      DurableFiles.syncDirectory(directory);
      DataDirectory.createLogAndState(directory);
      return aside;
    } catch (IOException e) {
      throw new StorageRefusedException(
          "the damaged data in " + directory + " can't be moved aside: " + e, e);
    }
  }
}
