package synod.lab.check;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import synod.lab.history.HistoryFormatException;
import synod.lab.history.HistoryReader;
import synod.lab.history.HistoryWriter;
import synod.lab.history.Lines;
import synod.lab.search.Budget;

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
    return check(file, Budget.DEFAULT);
  }

  /** Checks a file. The budget applies to each key separately. */
  public static Verdict check(Path file, Budget budget) throws IOException {
    String beginning = beginning(file);
    if (beginning.startsWith("{\"") || beginning.equals("{")) {
      return LinearizabilityChecker.check(HistoryReader.read(file), budget);
    }
    if (beginning.startsWith("{:")) {
      return check(new MapLog(), file, budget);
    }
    if (beginning.startsWith("INFO")) {
      return check(new RegisterLog(), file, budget);
    }
    throw new HistoryFormatException(
        file,
        1,
        "neither a history of Synod nor a register log of Jepsen nor a map log of porcupine");
  }

  private static Verdict check(EventLog log, Path file, Budget budget) throws IOException {
    Optional<String> note = Lines.read(file, log);
    return PartChecker.check(log.subject(), budget, List.of(), note.stream().toList());
  }

  private static String beginning(Path file) throws IOException {
    try (BufferedReader in =
        new BufferedReader(
            new InputStreamReader(Files.newInputStream(file), StandardCharsets.ISO_8859_1))) {
      char[] beginning = new char[LONGEST_BEGINNING];
      int length = Math.max(0, in.read(beginning));
      return new String(beginning, 0, length).stripLeading();
    }
  }
}
