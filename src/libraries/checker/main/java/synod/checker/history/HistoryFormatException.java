package synod.checker.history;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown for an invalid history file; the message names the file, the line and the reason. */
public final class HistoryFormatException extends IOException {
  private static final long serialVersionUID = 1L;

  public HistoryFormatException(Path file, long line, String what) {
    super(file + ":" + line + ": " + what);
  }

  HistoryFormatException(Path file, String what) {
    super(file + ": " + what);
  }
}
