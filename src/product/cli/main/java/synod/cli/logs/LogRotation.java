package synod.cli.logs;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.util.Objects.requireNonNullElse;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import synod.platform.concurrent.Causes;
import synod.storage.file.DurableFiles;

/**
 * Limits the file to which a node or its launcher appends the log. A full log is copied to {@code
 * FILE.part-N}, where N counts up from 1, and is then truncated. Logback's rolling appender would
 * rename it instead, and the JVM's own messages, such as the reason for a crash, would then go to a
 * deleted file.
 *
 * <p>Confined to the thread that writes the log, so that no logged line is lost by the truncation.
 */
public final class LogRotation {
  /** The environment variable in which a launcher names the file. */
  public static final String VARIABLE = "SYNOD_LOG_FILE";

  public static final long PART_BYTES = 16 << 20;
  private static final int KEPT_PARTS = 3;
  private static final String PART = ".part-";

  private final Path log;
  private final long partBytes;

  /** The size of the log when its rotation last failed, or 0. */
  private long failedAt;

  public LogRotation(Path log, long partBytes) {
    this.log = log;
    this.partBytes = partBytes;
  }

  /** Blocks. After a failure, it warns, and tries again when the log has grown by another part. */
  public void rotateIfFull(Consumer<String> warn) {
    long size = log.toFile().length();
    if (size < failedAt) {
      failedAt = 0;
    }
    if (size >= failedAt + partBytes) {
      try {
        rotate();
      } catch (IOException e) {
        failedAt = size;
        warn.accept(
            log
                + " keeps growing, because it cannot be rotated: "
                + Causes.message(e)
                + ". Check the free space and the permissions of its directory.");
      }
    }
  }

  /** {@link RotatedInput} relies on a part being complete before the log is truncated. */
  private void rotate() throws IOException {
    NavigableSet<Long> parts = parts(log);
    long next = parts.isEmpty() ? 1 : parts.last() + 1;
    Path temporary = log.resolveSibling(log.getFileName() + PART + "tmp");
    try (RandomAccessFile full = new RandomAccessFile(log.toFile(), "rw")) {
      for (long old : parts.headSet(next - KEPT_PARTS, true)) {
        Files.deleteIfExists(part(log, old));
      }
      Files.copy(log, temporary, REPLACE_EXISTING);
      DurableFiles.rename(temporary, part(log, next));
      full.setLength(0);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  static Path part(Path log, long number) {
    return log.resolveSibling(log.getFileName() + PART + number);
  }

  /** Returns the numbers of a log's existing parts. */
  static NavigableSet<Long> parts(Path log) {
    String prefix = log.getFileName() + PART;
    NavigableSet<Long> numbers = new TreeSet<>();
    for (String name : requireNonNullElse(log.resolveSibling(".").toFile().list(), new String[0])) {
      if (name.startsWith(prefix) && name.substring(prefix.length()).matches("[0-9]{1,18}")) {
        numbers.add(Long.parseLong(name.substring(prefix.length())));
      }
    }
    return numbers;
  }
}
