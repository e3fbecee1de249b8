package synod.cli.transfer.format;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.CharBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.cli.io.Text;

/** Reads CSV and TSV as spreadsheets save them. */
final class TableReader {
  /** The number of rows among which the header must be. Empty rows do not count. */
  static final int HEAD_ROWS = 50;

  private final TextSource text;
  private final CsvRows csv;

  private TableReader(TextSource text, CsvRows csv) {
    this.text = text;
    this.csv = csv;
  }

  /**
   * @param delimiters the characters that may separate cells, unless the settings have one
   */
  static void read(
      TextSource text,
      String delimiters,
      ReadSettings settings,
      Consumer<Row> rows,
      Consumer<String> notes)
      throws IOException {
    BufferedReader in = new BufferedReader(text);
    Character given = settings.delimiter();
    Dialect dialect =
        Dialect.of(
            sample(in), given == null ? delimiters : given.toString(), settings.headerNames());
    if (dialect.isPadded()) {
      notes.accept("a space follows each delimiter, so spaces outside of quotes are left out");
    }
    try (CsvRows csv = new CsvRows(in, dialect.delimiter(), dialect.isPadded())) {
      new TableReader(text, csv).read(settings, rows, notes);
    }
  }

  private static String sample(BufferedReader in) throws IOException {
    CharBuffer sample = CharBuffer.allocate(Dialect.SAMPLE);
    in.mark(Dialect.SAMPLE);
    int count = 0;
    while (count >= 0 && sample.hasRemaining()) {
      count = in.read(sample);
    }
    in.reset();
    return sample.flip().toString();
  }

  private void read(ReadSettings settings, Consumer<Row> rows, Consumer<String> notes)
      throws IOException {
    List<Cells> head = head();
    if (head.isEmpty()) {
      return;
    }
    Optional<Cells> header = Header.find(head, settings);
    Columns columns = new Columns(header.orElse(head.getFirst()), header.isPresent(), settings);
    int headerAt = header.map(head::indexOf).orElse(-1);
    if (headerAt > 0) {
      notes.accept(
          "line %d is the header, and the text above it is left out (%s)"
              .formatted(head.get(headerAt).line(), Text.count(headerAt, "row")));
    }
    head.stream().skip(headerAt + 1L).map(columns::row).forEach(rows);
    head.clear();
    for (Cells cells; (cells = next()) != null; ) {
      rows.accept(columns.row(cells));
    }
    columns.unused().ifPresent(notes);
  }

  private List<Cells> head() throws IOException {
    List<Cells> head = new ArrayList<>();
    long characters = 0;
    for (Cells cells;
        head.size() < HEAD_ROWS && characters < Dialect.SAMPLE && (cells = next()) != null; ) {
      head.add(cells);
      characters += cells.all().stream().mapToLong(String::length).sum();
    }
    return head;
  }

  /** Returns the next row that is not empty. */
  private @Nullable Cells next() throws IOException {
    Cells cells;
    do {
      text.beginRow(csv.line());
      cells = csv.next();
    } while (cells != null && cells.isEmpty());
    return cells;
  }
}
