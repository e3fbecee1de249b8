package synod.cli.transfer.format;

import static synod.cli.transfer.format.ReadSettings.KEY;
import static synod.cli.transfer.format.ReadSettings.VALUE;

import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvGenerator;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import java.io.IOException;
import java.io.Writer;

/** Writes CSV or TSV with a header. {@link Apostrophes} explains how formulas stay text. */
final class TableWriter implements RowWriter {
  private final char delimiter;
  private boolean marksKeys;
  private boolean marksValues;

  TableWriter(char delimiter) {
    this.delimiter = delimiter;
  }

  @Override
  public boolean admit(Row row) {
    String key = RowWriter.text(row.key());
    String value = RowWriter.text(row.value());
    marksKeys |=
        Apostrophes.isFormula(key) || (Cells.isNamed(key, KEY) && Cells.isNamed(value, VALUE));
    marksValues |= Apostrophes.isFormula(value);
    return RowWriter.super.admit(row);
  }

  @Override
  public void write(Iterable<Row> rows, Writer out) throws IOException {
    CsvGenerator csv = new CsvFactory().createGenerator(out);
    csv.setSchema(CsvSchema.emptySchema().withColumnSeparator(delimiter));
    write(
        csv,
        marksKeys ? Apostrophes.marked(KEY) : KEY,
        marksValues ? Apostrophes.marked(VALUE) : VALUE);
    for (Row row : rows) {
      write(csv, cell(row.key(), marksKeys), cell(row.value(), marksValues));
    }
    csv.flush();
  }

  private static String cell(byte[] bytes, boolean isMarked) {
    String text = RowWriter.text(bytes);
    return isMarked ? Apostrophes.add(text) : text;
  }

  private static void write(CsvGenerator csv, String key, String value) throws IOException {
    csv.writeStartArray();
    csv.writeString(key);
    csv.writeString(value);
    csv.writeEndArray();
  }
}
