package synod.lab.history;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Records a history to a file in real time, one line per event. Writes are unbuffered, so a killed
 * process loses at most part of the last line, which {@link HistoryReader} tolerates. A machine
 * crash may lose more data, because the file is not synced. The writer assigns the timestamps
 * itself, so that the file is in real-time order. Thread-safe.
 */
public final class HistoryWriter implements Recorder, AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final FileChannel file;
  private final LongSupplier nanoClock;
  private final Map<Long, Invocation> pending = new HashMap<>();
  private long nextId;

  private HistoryWriter(FileChannel file, LongSupplier nanoClock) {
    this.file = file;
    this.nanoClock = nanoClock;
  }

  /**
   * Creates a history file whose timestamps come from {@link System#nanoTime()}.
   *
   * @throws java.nio.file.FileAlreadyExistsException if the file exists
   */
  public static HistoryWriter create(Path file) throws IOException {
    return create(file, System::nanoTime);
  }

  /**
   * Creates a history file.
   *
   * @param nanoClock a monotonic clock, in nanoseconds
   * @throws java.nio.file.FileAlreadyExistsException if the file exists
   */
  public static HistoryWriter create(Path file, LongSupplier nanoClock) throws IOException {
    FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    HistoryWriter writer = new HistoryWriter(channel, nanoClock);
    writer.write(HistoryCodec.header());
    return writer;
  }

  /**
   * Records the call of an operation; must be called before its request is sent.
   *
   * @param process the client that calls it
   * @param node the node that receives it; empty if irrelevant
   * @return the operation's id
   * @throws IllegalStateException if the writer is closed
   * @throws UncheckedIOException if the file can't be written
   */
  @Override
  public long invoke(String process, String node, Invocation operation) {
    return invoke(OperationHistory.ALONE, process, node, operation);
  }

  @Override
  public long invokeWith(long first, String process, String node, Invocation operation) {
    return invoke(first, process, node, operation);
  }

  private synchronized long invoke(
      long transaction, String process, String node, Invocation operation) {
    if (!file.isOpen()) {
      throw new IllegalStateException("the history is closed");
    }
    long id = nextId++;
    pending.put(id, operation);
    write(
        HistoryCodec.invocation(id, transaction, nanoClock.getAsLong(), process, node, operation));
    return id;
  }

  /**
   * Records the return of an operation. Must be called after the response has arrived. A response
   * that arrives after {@link #close()} is silently ignored, and the outcome remains unknown.
   *
   * @throws IllegalArgumentException if no such operation is in flight, or the outcome is invalid
   *     for the operation
   * @throws UncheckedIOException if the file cannot be written
   */
  @Override
  public synchronized void complete(long id, Response outcome) {
    Invocation operation = pending.get(id);
    if (operation == null) {
      throw new IllegalArgumentException("no operation " + id + " is in flight");
    }
    if (!outcome.fits(operation)) {
      throw new IllegalArgumentException("'" + operation + "' can't end as '" + outcome + "'");
    }
    pending.remove(id);
    if (file.isOpen()) {
      write(HistoryCodec.completion(id, nanoClock.getAsLong(), outcome));
    }
  }

  @Override
  public synchronized void close() throws IOException {
    file.close();
  }

  private void write(Map<String, Object> fields) {
    try {
      byte[] object = JSON.writeValueAsBytes(fields);
      ByteBuffer line = ByteBuffer.allocate(object.length + 1).put(object).put((byte) '\n').flip();
      while (line.hasRemaining()) {
        file.write(line);
      }
    } catch (IOException failed) {
      throw new UncheckedIOException("the history can't be written", failed);
    }
  }
}
