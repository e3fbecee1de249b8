package synod.checker;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.checker.TextModel.Op;
import synod.checker.history.Lines;
import synod.checker.search.Budget;
import synod.checker.search.Interval;

/**
 * Base class for parsers of other checkers' logs. Each line is one event, in real-time order, and
 * each process has one operation in flight at a time. Times are line numbers.
 */
abstract class EventLogParser implements Lines.Parser {
  private final TextModel model;
  private final Map<String, Started> running = new LinkedHashMap<>();
  private final Map<String, List<Interval<Op>>> parts = new LinkedHashMap<>();
  private final List<HistoryTable.Row> rows = new ArrayList<>();

  /**
   * An operation that has started but not yet ended.
   *
   * @param what the operation without its outcome, as written in the log
   * @param open the operation with an unknown outcome, or null if it would impose no constraint
   */
  private record Started(String part, String what, @Nullable Op open, long line) {}

  /** Starts an empty log in which every key has the given initial value. */
  EventLogParser(String initial) {
    this.model = new TextModel(initial);
  }

  final void begin(String process, String part, String what, @Nullable Op open, long line) {
    if (running.containsKey(process)) {
      throw new IllegalArgumentException(
          "process " + process + " starts an operation before it has finished " + what(process));
    }
    running.put(process, new Started(part, what, open, line));
  }

  /**
   * Records the end of an operation.
   *
   * @param operation the operation with its outcome, or null if it imposes no constraint
   */
  final void end(String process, String part, String what, @Nullable Op operation, long line) {
    Started started = running.get(process);
    if (started == null || !started.part().equals(part) || !started.what().equals(what)) {
      throw new IllegalArgumentException(
          "process " + process + " ends " + what + ", but had started " + what(process));
    }
    running.remove(process);
    if (operation != null) {
      add(process, started, operation, line);
    }
  }

  /**
   * Records that the outcome of the process's current operation remains unknown. The process issues
   * no further operations.
   */
  final void abort(String process, String part, String function) {
    Started started = running.get(process);
    if (started == null || !started.part().equals(part) || !started.what().startsWith(function)) {
      throw new IllegalArgumentException(
          "process " + process + " abandons an operation that it hasn't started");
    }
  }

  private String what(String process) {
    Started started = running.get(process);
    return started == null ? "nothing" : started.what();
  }

  private void add(String process, Started started, Op operation, long line) {
    boolean open = model.open(operation);
    int end = open ? Interval.OPEN : (int) line;
    int source = rows.size();
    String to = open ? "" : Long.toString(line);
    rows.add(
        new HistoryTable.Row(Long.toString(started.line()), to, process, "", operation.toString()));
    parts
        .computeIfAbsent(started.part(), part -> new ArrayList<>())
        .add(new Interval<>(operation, (int) started.line(), end, source));
  }

  /**
   * Parses and checks a log. An operation that never ends in the log may take effect at any time
   * after its call.
   */
  final Verdict check(Path file) throws IOException {
    List<String> notes = Lines.read(file, this).stream().toList();
    running.forEach(
        (process, started) -> {
          if (started.open() != null) {
            add(process, started, started.open(), 0);
          }
        });

    List<PartChecker.Part<Op>> all = new ArrayList<>();
    parts.forEach((part, operations) -> all.add(new PartChecker.Part<>(part, operations)));
    return new PartChecker<>(model, all, rows::get, "line").check(Budget.DEFAULT, List.of(), notes);
  }
}
