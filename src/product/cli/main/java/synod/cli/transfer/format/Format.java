package synod.cli.transfer.format;

import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The formats of {@code import} and {@code export}. Each is named by its file extension. */
public enum Format {
  CSV,
  TSV,
  JSON,
  JSONL,
  PROPERTIES;

  public static final String NAMES = "csv, tsv, json, jsonl or properties";

  /** Returns the format with this name, in any letter case. */
  public static Optional<Format> named(String name) {
    String meant = name.equalsIgnoreCase("ndjson") ? "jsonl" : name;
    return Stream.of(values()).filter(each -> each.name().equalsIgnoreCase(meant)).findFirst();
  }

  /** Returns the format that a file's extension names. */
  public static Optional<Format> ofFile(String file) {
    int dot = file.lastIndexOf('.');
    return dot < 0 ? Optional.empty() : named(file.substring(dot + 1));
  }

  public boolean isTable() {
    return this == CSV || this == TSV;
  }

  /**
   * Reads all rows of a file, in their order.
   *
   * @param notes receives a sentence about each part of the file that is left out, or may surprise
   * @throws BadInputException at the first line that is invalid or ambiguous
   */
  public void read(
      InputStream in, ReadSettings settings, Consumer<Row> rows, Consumer<String> notes)
      throws IOException {
    TextSource text = new TextSource(in, settings.charset());
    switch (this) {
      case CSV -> TableReader.read(text, ",;\t", settings, rows, notes);
      case TSV -> TableReader.read(text, "\t", settings, rows, notes);
      case JSON, JSONL -> new JsonReader(text, settings, rows).read(this == JSONL, notes);
      case PROPERTIES -> new PropertiesReader(rows, notes).read(text);
    }
  }

  /** Returns a writer for one file. */
  public RowWriter newWriter() {
    return switch (this) {
      case CSV -> new TableWriter(',');
      case TSV -> new TableWriter('\t');
      case JSON -> new JsonWriters.OneObject();
      case JSONL -> new JsonWriters.Lines();
      case PROPERTIES -> new PropertiesWriter();
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
