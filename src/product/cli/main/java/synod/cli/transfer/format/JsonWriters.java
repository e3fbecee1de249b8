package synod.cli.transfer.format;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.Writer;
import synod.api.http.io.PercentEncoding;

/** The writers of the two JSON formats. Every value is a string, even if it is JSON itself. */
final class JsonWriters {
  private JsonWriters() {}

  /** Writes one object, which has a field for each key. */
  static final class OneObject implements RowWriter {
    @Override
    public void write(Iterable<Row> rows, Writer out) throws IOException {
      JsonGenerator json = new JsonFactory().createGenerator(out).useDefaultPrettyPrinter();
      json.writeStartObject();
      for (Row row : rows) {
        json.writeStringField(RowWriter.text(row.key()), RowWriter.text(row.value()));
      }
      json.writeEndObject();
      json.writeRaw('\n');
      json.flush();
    }
  }

  /** Writes an object for each key. Binary data is Base64, in the fields of the HTTP API. */
  static final class Lines implements RowWriter {
    @Override
    public boolean admit(Row row) {
      return true;
    }

    @Override
    public void write(Iterable<Row> rows, Writer out) throws IOException {
      JsonGenerator json = new JsonFactory().setRootValueSeparator(null).createGenerator(out);
      for (Row row : rows) {
        json.writeStartObject();
        write(json, ReadSettings.KEY, row.key());
        write(json, ReadSettings.VALUE, row.value());
        json.writeEndObject();
        json.writeRaw('\n');
      }
      json.flush();
    }

    private static void write(JsonGenerator json, String field, byte[] bytes) throws IOException {
      String text = PercentEncoding.text(bytes);
      if (text == null || RowWriter.hasControls(text)) {
        json.writeBinaryField(field + RecordReader.BASE64, bytes);
      } else {
        json.writeStringField(field, text);
      }
    }
  }
}
