package synod.checker.history;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Reads files written by {@link HistoryWriter}. */
public final class HistoryReader {
  private final OperationHistory history = new OperationHistory();

  /** Maps the file's id of each operation in flight to its id in {@link #history}. */
  private final Map<Long, Long> pending = new HashMap<>();

  private boolean headerSeen;
  private long lastId = -1;

  private HistoryReader() {}

  /**
   * Reads a complete history. A truncated last line is skipped and mentioned in the verdict.
   *
   * @throws HistoryFormatException if any other line cannot be parsed; the message gives the file
   *     and the line
   */
  public static OperationHistory read(Path file) throws IOException {
    HistoryReader reader = new HistoryReader();
    Optional<String> note = Lines.read(file, (text, number) -> reader.line(text));
    if (!reader.headerSeen) {
      throw new HistoryFormatException(file, "no history in it, the header line is missing");
    }
    note.ifPresent(reader.history::note);
    return reader.history;
  }

  private void line(String text) {
    JsonFields fields = new JsonFields(text);
    if (!headerSeen) {
      HistoryCodec.checkHeader(fields);
      headerSeen = true;
      return;
    }
    String event = fields.text("event");
    long id = fields.number("id");
    long time = fields.number("time");
    switch (event) {
      case "invoke" -> invoke(fields, id, time);
      case "complete" -> complete(fields, id, time);
      default -> throw new IllegalArgumentException("unknown event \"" + event + "\"");
    }
  }

  private void invoke(JsonFields fields, long id, long time) {
    String process = fields.text("process");
    String node = fields.text("node");
    Invocation operation = HistoryCodec.operation(fields);
    fields.end();
    if (id <= lastId) {
      throw new IllegalArgumentException("operation " + id + " begins after operation " + lastId);
    }
    lastId = id;
    pending.put(id, history.invoke(process, node, operation, time));
  }

  private void complete(JsonFields fields, long id, long time) {
    Response outcome = HistoryCodec.outcome(fields);
    fields.end();
    Long operation = pending.get(id);
    if (operation == null) {
      throw new IllegalArgumentException("operation " + id + " ends, but isn't in flight");
    }
    history.complete(operation, outcome, time);
    pending.remove(id);
  }
}
