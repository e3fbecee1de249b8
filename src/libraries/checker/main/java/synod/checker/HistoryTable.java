package synod.checker;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import synod.checker.history.OperationHistory;

/** Formats operations as a table: times, process, node, operation and outcome. */
final class HistoryTable {
  /** One operation. {@code to} is empty if the operation never returned. */
  record Row(String from, String to, String process, String node, String text) {}

  private HistoryTable() {}

  /** Formats the table with a header and one row per operation. Empty columns are omitted. */
  static String of(List<Row> lines, String timeUnit) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("from (" + timeUnit + ")", "to", "process", "node", "operation"));
    for (Row line : lines) {
      rows.add(List.of(line.from(), line.to(), line.process(), line.node(), line.text()));
    }
    StringBuilder text = new StringBuilder();
    for (List<String> row : rows) {
      text.append(text.isEmpty() ? " " : "\n ");
      for (int column = 0; column < row.size(); column++) {
        text.append(cell(rows, column, row.get(column)));
      }
    }
    return text.toString().replaceAll(" +(\n|$)", "$1");
  }

  private static String cell(List<List<String>> rows, int column, String content) {
    int width = 0;
    for (List<String> row : rows.subList(1, rows.size())) {
      width = Math.max(width, row.get(column).length());
    }
    if (width == 0) {
      return "";
    }
    width = Math.max(width, rows.get(0).get(column).length());
    return String.format(Locale.ROOT, (" %" + (column < 2 ? "" : "-") + width + "s "), content);
  }

  private static String seconds(long nanos, long origin) {
    return nanos == OperationHistory.NEVER
        ? ""
        : String.format(Locale.ROOT, "%.6f", (nanos - origin) / 1e9);
  }

  /**
   * Returns an operation's row, with times in seconds since the origin and a prefix before its
   * text.
   */
  static Row row(OperationHistory.Entry entry, long origin, String prefix) {
    return new Row(
        seconds(entry.invokedAt(), origin),
        seconds(entry.completedAt(), origin),
        entry.process(),
        entry.node(),
        prefix + entry.operation() + " -> " + entry.outcome());
  }
}
