package synod.storage.rocksdb;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import synod.storage.file.DurableFiles;

/**
 * Copies a state that is not open for writing. The copy shares the tables and blob files with the
 * original, so it takes little time and space. Changing the copy leaves the original intact.
 */
public final class StateCopy {
  private StateCopy() {}

  /**
   * Creates a durable copy. Blocks.
   *
   * @param copy a directory that does not exist yet, on the same file system
   * @return {@code copy}
   */
  public static Path create(Path state, Path copy) throws IOException {
    DurableFiles.createDirectory(copy);
    try (Stream<Path> files = Files.list(state)) {
      for (Path file : files.toList()) {
        Path target = copy.resolve(file.getFileName());
        if (PinnedFiles.isData(file.toString())) {
          Files.createLink(target, file);
        } else {
          try (OutputStream out = DurableFiles.create(target)) {
            Files.copy(file, out);
          }
          DurableFiles.syncFile(target);
        }
      }
    }
    DurableFiles.syncDirectory(copy);
    return copy;
  }
}
