package synod.checker.history;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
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
public final class HistoryWriter implements AutoCloseable {
  private final OutputStream file;
  private final LongSupplier nanoClock;
  private final Map<Long, Invocation> pending = new HashMap<>();
  private long nextId;
  private boolean closed;

  /**
   * Creates a history file.
   *
   * @param nanoClock a monotonic clock, in nanoseconds
   * @throws java.nio.file.FileAlreadyExistsException if the file exists
   */
  public HistoryWriter(Path file, LongSupplier nanoClock) throws IOException {
    this.file = Files.newOutputStream(file, StandardOpenOption.CREATE_NEW);
    this.nanoClock = nanoClock;
    write(HistoryCodec.header());
  }

  /**
   * Records the call of an operation; must be called before its request is sent.
   *
   * @param process the client that calls it
   * @param node the node that receives it; empty if irrelevant
   * @return the operation's id
   * @throws IllegalStateException if the writer is closed
   * @throws UncheckedIOException if the file cannot be written
   */
  public synchronized long invoke(String process, String node, Invocation operation) {
    if (closed) {
      throw new IllegalStateException("the history is closed");
    }
    long id = nextId++;
    pending.put(id, operation);
    write(HistoryCodec.invocation(id, nanoClock.getAsLong(), process, node, operation));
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
  public synchronized void complete(long id, Response outcome) {
    Invocation operation = pending.get(id);
    if (operation == null) {
      throw new IllegalArgumentException("no operation " + id + " is in flight");
    }
    if (!outcome.fits(operation)) {
      throw new IllegalArgumentException("'" + operation + "' cannot end as '" + outcome + "'");
    }
    pending.remove(id);
    if (!closed) {
      write(HistoryCodec.completion(id, nanoClock.getAsLong(), outcome));
    }
  }

  @Override
  public synchronized void close() throws IOException {
    closed = true;
    file.close();
  }

  private void write(ObjectNode event) {
    try {
      file.write((event + "\n").getBytes(StandardCharsets.UTF_8));
    } catch (IOException failed) {
      throw new UncheckedIOException("the history cannot be written", failed);
    }
  }
}
