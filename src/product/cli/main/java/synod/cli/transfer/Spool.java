package synod.cli.transfer;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.NoSuchElementException;
import synod.cli.io.CancelledException;
import synod.cli.io.CommandFailedException;
import synod.cli.transfer.format.Row;
import synod.platform.concurrent.Causes;

/**
 * A list of rows in a temporary file that only its owner can read. What is read from it is exactly
 * what was checked, even if the source was a pipe or has changed since. Not thread-safe.
 */
final class Spool implements Iterable<Row>, AutoCloseable {
  /** A row's line and the lengths of its key and value. */
  private static final int HEAD_BYTES = Long.BYTES + 2 * Integer.BYTES;

  static final int BUFFER_BYTES = 64 * 1024;

  private final Path directory;
  private final FileChannel file;
  private final OutputStream out;
  private final ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES);
  private int size;
  private long lastPosition;
  private long end;

  Spool(Path directory) {
    this.directory = directory;
    try {
      Path path = Files.createTempFile(directory, "synod-", ".rows");
      file = FileChannel.open(path, READ, WRITE, DELETE_ON_CLOSE);
    } catch (IOException e) {
      throw failure(e);
    }
    out = new BufferedOutputStream(Channels.newOutputStream(file), BUFFER_BYTES);
  }

  static Path temporaryDirectory() {
    return Path.of(System.getProperty("java.io.tmpdir"));
  }

  void add(Row row) {
    head.clear().putLong(row.line()).putInt(row.key().length).putInt(row.value().length);
    try {
      out.write(head.array());
      out.write(row.key());
      out.write(row.value());
    } catch (IOException e) {
      throw failure(e);
    }
    size = Math.incrementExact(size);
    lastPosition = end;
    end += HEAD_BYTES + row.bytes();
  }

  int size() {
    return size;
  }

  /** Returns the {@link Cursor#position} that the next row will have. */
  long end() {
    return end;
  }

  @Override
  public Cursor iterator() {
    return between(0, end);
  }

  /** Returns the rows from one {@link Cursor#position} up to another. */
  Cursor between(long from, long to) {
    try {
      out.flush();
      return new Cursor(from, to);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Returns the row at a {@link Cursor#position}. */
  Row at(long position) {
    return between(position, end).next();
  }

  Row last() {
    return at(lastPosition);
  }

  /** Reads the rows in their order. */
  final class Cursor implements Iterator<Row> {
    private final long end;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES).flip();
    private long position;

    private Cursor(long position, long end) {
      this.position = position;
      this.end = end;
    }

    /** Returns the place of the next row in the file. */
    long position() {
      return position;
    }

    @Override
    public boolean hasNext() {
      return position < end;
    }

    @Override
    public Row next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      try {
        ByteBuffer lengths = ByteBuffer.wrap(read(HEAD_BYTES));
        return new Row(lengths.getLong(), read(lengths.getInt()), read(lengths.getInt()));
      } catch (IOException e) {
        throw failure(e);
      }
    }

    private byte[] read(int length) throws IOException {
      byte[] bytes = new byte[length];
      for (int done = 0; done < length; ) {
        if (!buffer.hasRemaining()) {
          if (file.read(buffer.clear(), position) < 0) {
            throw new EOFException();
          }
          buffer.flip();
        }
        int count = Math.min(length - done, buffer.remaining());
        buffer.get(bytes, done, count);
        done += count;
        position += count;
      }
      return bytes;
    }
  }

  /** An interrupt closes the file, which is how Ctrl-C in the console ends a long check. */
  private RuntimeException failure(IOException cause) {
    return Thread.currentThread().isInterrupted()
        ? new CancelledException(new InterruptedException())
        : new CommandFailedException(
            "a temporary copy of the rows cannot be kept in %s (%s)"
                .formatted(directory, Causes.message(cause)),
            cause);
  }

  @Override
  public void close() {
    try {
      file.close();
    } catch (IOException e) {
      throw failure(e);
    }
  }
}
