package synod.checker;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import synod.checker.history.HistoryFormatException;
import synod.checker.history.HistoryReader;
import synod.checker.history.HistoryWriter;

/**
 * Checks history files. Three formats are supported and are detected from the file's content:
 * Synod's own (see {@link HistoryWriter}), Jepsen's logs of one register, and Porcupine's logs of a
 * map with put, get and append.
 */
public final class HistoryFiles {
  private static final int LONGEST_BEGINNING = 4096;

  private HistoryFiles() {}

  /**
   * Checks a file with the default budget.
   *
   * @throws HistoryFormatException if a line is invalid; the message gives the line and the reason
   * @throws IOException if the file cannot be read
   */
  public static Verdict check(Path file) throws IOException {
    String beginning;
    try (InputStream in = Files.newInputStream(file)) {
      beginning =
          new String(in.readNBytes(LONGEST_BEGINNING), StandardCharsets.ISO_8859_1).stripLeading();
    }
    if (beginning.startsWith("{\"") || beginning.equals("{")) {
      return LinearizabilityChecker.check(HistoryReader.read(file));
    }
    if (beginning.startsWith("{:")) {
      return new MapLogParser().check(file);
    }
    if (beginning.startsWith("INFO")) {
      return new RegisterLogParser().check(file);
    }
    throw new HistoryFormatException(
        file,
        1,
        "neither a history of Synod nor a register log of Jepsen nor a map log of porcupine");
  }
}
