package synod.storage.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import synod.storage.file.DurableFiles;

/**
 * Trimmed log files that are kept for reuse. Their blocks are already allocated, so a sync writes
 * only data. Their content is never read, and losing them is harmless. Not thread-safe.
 */
final class SpareFiles {
  /** The maximum number of spare files. */
  static final int MAX = 4;

  private final Path directory;

  SpareFiles(Path directory) {
    this.directory = directory;
  }

  /** Keeps a file that the log no longer needs, or deletes it if there are enough spare files. */
  void recycle(Path file) throws IOException {
    for (int i = 0; i < MAX; i++) {
      if (!Files.exists(spare(i))) {
        DurableFiles.rename(file, spare(i));
        return;
      }
    }
    DurableFiles.delete(file);
  }

  /** Renames a spare file to the target, if there is a spare file. */
  void moveTo(Path target) throws IOException {
    for (int i = 0; i < MAX; i++) {
      if (Files.exists(spare(i))) {
        DurableFiles.rename(spare(i), target);
        return;
      }
    }
  }

  private Path spare(int number) {
    return directory.resolve(number + ".spare");
  }
}
