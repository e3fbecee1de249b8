package synod.cli.transfer.format;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.Properties;

/** Writes Java properties in ASCII, which every reader of the format decodes in the same way. */
final class PropertiesWriter implements RowWriter {
  @Override
  public void write(Iterable<Row> rows, Writer out) throws IOException {
    for (Row row : rows) {
      Properties entry = new Properties();
      entry.setProperty(RowWriter.text(row.key()), RowWriter.text(row.value()));
      ByteArrayOutputStream stored = new ByteArrayOutputStream();
      entry.store(stored, null);
      // A comment with the date precedes the entry.
      out.write(stored.toString(StandardCharsets.ISO_8859_1).lines().toList().getLast());
      out.write('\n');
    }
    out.flush();
  }
}
