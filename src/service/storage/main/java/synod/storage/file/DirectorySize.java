package synod.storage.file;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Measures the size of a data directory while other threads write to it. */
public final class DirectorySize {
  /** The name under which files directly in the directory are counted. */
  static final String OTHER = "other";

  private DirectorySize() {}

  /**
   * Returns the total size of the files in each subdirectory, in bytes. A file with several hard
   * links is counted once, in the subdirectory whose name sorts last. Files that checkpoints share
   * with the state therefore count toward the state. Blocks.
   *
   * @throws StorageFailure if the directory cannot be read
   */
  public static SortedMap<String, Long> byPart(Path directory) {
    SortedMap<String, Long> bytes = new TreeMap<>(Map.of(OTHER, 0L));
    Set<Object> counted = new HashSet<>();
    try (Stream<Path> parts = Files.list(directory)) {
      for (Path part : parts.sorted(Comparator.reverseOrder()).toList()) {
        String name = Files.isDirectory(part) ? part.getFileName().toString() : OTHER;
        Files.walkFileTree(
            part,
            new SimpleFileVisitor<>() {
              @Override
              public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (counted.add(key(file, attributes))) {
                  bytes.merge(name, attributes.size(), Long::sum);
                }
                return FileVisitResult.CONTINUE;
              }

              @Override
              public FileVisitResult visitFileFailed(Path file, IOException failure)
                  throws IOException {
                return ignoreIfGone(failure);
              }

              @Override
              public FileVisitResult postVisitDirectory(Path visited, IOException failure)
                  throws IOException {
                return ignoreIfGone(failure);
              }
            });
      }
    } catch (IOException e) {
      throw new StorageFailure("cannot find out how much " + directory + " holds", e);
    }
    return bytes;
  }

  /**
   * Returns a key that is the same for all hard links to a file. Windows has no file keys, so the
   * name and size are used there: a checkpoint links each file under its original name.
   */
  private static Object key(Path file, BasicFileAttributes attributes) {
    Object key = attributes.fileKey();
    return key == null ? List.of(file.getFileName(), attributes.size()) : key;
  }

  /** Databases may delete files at any time, and a deleted file takes no space. */
  private static FileVisitResult ignoreIfGone(IOException failure) throws IOException {
    if (failure != null && !(failure instanceof NoSuchFileException)) {
      throw failure;
    }
    return FileVisitResult.CONTINUE;
  }
}
