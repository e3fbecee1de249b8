package synod.cli.logs;

import java.io.Closeable;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Reads the parts that {@link LogRotation} has made of a log, and then the log itself, even while
 * the node rotates it. Parts that have been deleted are reported. Not thread-safe.
 */
final class RotatedInput implements Closeable {
  /** No further byte has been written yet. */
  static final int END = -1;

  /** The next byte does not continue the previous one. */
  static final int GAP = -2;

  /** Enough of a log's beginning to include a timestamp. */
  private static final int HEAD_BYTES = 1024;

  private final Path log;
  private final Consumer<String> say;
  private final ByteBuffer buffer = ByteBuffer.allocate(64 << 10).limit(0);

  /** A stream, because the log may be a pipe. */
  private InputStream current;

  /** The part that is being read. The log itself has the number of the part that it will become. */
  private long part = 1;

  private long position;

  RotatedInput(Path log, Consumer<String> say) throws IOException {
    this.log = log;
    this.say = say;
    current = new FileInputStream(log.toFile());
  }

  /** Returns the next byte, {@link #END} or {@link #GAP}. */
  int read() throws IOException {
    while (!buffer.hasRemaining()) {
      boolean isTruncated = Files.isRegularFile(log) && Files.size(log) < position;
      int count = position == 0 && awaitsTruncation() ? END : current.read(buffer.array());
      // These results are valid only if the log has not been rotated, so that is checked last.
      Long rotated = LogRotation.parts(log).ceiling(part);
      if (rotated != null && rotated > part) {
        say.accept(
            "the lines before " + LogRotation.part(log, rotated) + " were deleted by log rotation");
        begin(rotated);
        return GAP;
      } else if (rotated != null) {
        readPart();
      } else if (isTruncated) {
        // A node that is restarted in a terminal may begin its file again.
        say.accept(log + " was truncated, so lines may be missing");
        begin(part);
        return GAP;
      } else if (count < 0) {
        return END;
      } else {
        filled(count);
      }
    }
    return buffer.get() & 0xff;
  }

  /** Whether the log still holds the lines that have just been copied to the previous part. */
  private boolean awaitsTruncation() throws IOException {
    if (part == 1) {
      return false;
    }
    try (InputStream previous = Files.newInputStream(LogRotation.part(log, part - 1));
        InputStream now = Files.newInputStream(log)) {
      return Arrays.equals(previous.readNBytes(HEAD_BYTES), now.readNBytes(HEAD_BYTES));
    } catch (NoSuchFileException deleted) {
      return false;
    }
  }

  private void readPart() throws IOException {
    Path path = LogRotation.part(log, part);
    try (FileChannel file = FileChannel.open(path)) {
      int count = file.read(ByteBuffer.wrap(buffer.array()), position);
      if (count < 0) {
        begin(part + 1);
      } else {
        filled(count);
      }
    } catch (NoSuchFileException e) {
      // If the node has just deleted the part, the caller's next round reports the gap.
      if (LogRotation.parts(log).contains(part)) {
        throw e;
      }
    }
  }

  private void filled(int count) {
    buffer.clear().limit(count);
    position += count;
  }

  private void begin(long next) throws IOException {
    current.close();
    current = new FileInputStream(log.toFile());
    part = next;
    position = 0;
  }

  @Override
  public void close() throws IOException {
    current.close();
  }
}
