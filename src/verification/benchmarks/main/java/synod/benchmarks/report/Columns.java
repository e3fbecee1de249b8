package synod.benchmarks.report;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import synod.cli.io.Table;

/** The columns of a table whose rows have type {@code T}. Text columns precede numeric columns. */
final class Columns<T> {
  private final List<String> headings = new ArrayList<>();
  private final List<Function<T, ?>> cells = new ArrayList<>();
  private int textColumns;

  /** Adds a left-aligned column. */
  Columns<T> text(String heading, Function<T, String> cell) {
    textColumns++;
    return numeric(heading, cell);
  }

  /** Adds a right-aligned column. */
  Columns<T> numeric(String heading, Function<T, ?> cell) {
    headings.add(heading);
    cells.add(cell);
    return this;
  }

  /** Prints a blank line, the caption and the table, or nothing if there are no rows. */
  void print(PrintWriter out, Collection<T> rows, String... caption) {
    if (rows.isEmpty()) {
      return;
    }
    List<List<String>> lines = new ArrayList<>(List.of(headings));
    for (T row : rows) {
      lines.add(cells.stream().map(cell -> cell.apply(row).toString()).toList());
    }
    out.println();
    List.of(caption).forEach(out::println);
    out.println(Table.renderNumbers(lines, textColumns));
  }
}
