package synod.cli.transfer.format;

import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import synod.api.http.io.PercentEncoding;

/** Writes one file, from which {@link Format#read} returns the same rows. */
public interface RowWriter {
  /** Returns whether the format can hold a row. Must see all rows before {@link #write}. */
  default boolean admit(Row row) {
    return PercentEncoding.text(row.key()) != null && PercentEncoding.text(row.value()) != null;
  }

  /** Writes the admitted rows, and flushes the output without closing it. */
  void write(Iterable<Row> rows, Writer out) throws IOException;

  /** Returns the text of a key or value that the default of {@link #admit} has accepted. */
  static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  /** Whether text has a control character other than a tab or a line break. */
  static boolean hasControls(String text) {
    for (int at = 0; at < text.length(); at++) {
      char next = text.charAt(at);
      if (Character.isISOControl(next) && next != '\t' && next != '\n' && next != '\r') {
        return true;
      }
    }
    return false;
  }
}
