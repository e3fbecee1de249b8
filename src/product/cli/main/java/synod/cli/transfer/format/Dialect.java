package synod.cli.transfer.format;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * How a table separates its cells, as its first rows show.
 *
 * @param isPadded whether a space follows each delimiter, as in a file that was typed by hand
 */
record Dialect(char delimiter, boolean isPadded) {
  /** The number of characters that are examined. */
  static final int SAMPLE = 64 * 1024;

  /**
   * The sample as one delimiter splits it.
   *
   * @param misfits the number of rows that are malformed or lack the delimiter
   */
  private record Trial(char delimiter, List<Cells> rows, long misfits) {
    static Trial of(String sample, char delimiter) throws IOException {
      List<Cells> rows = new ArrayList<>();
      int malformed = 0;
      try (CsvRows csv = new CsvRows(new StringReader(sample), delimiter, false)) {
        for (Cells row; rows.size() < TableReader.HEAD_ROWS && (row = csv.next()) != null; ) {
          if (!row.isEmpty()) {
            rows.add(row);
          }
        }
      } catch (BadInputException e) {
        // The end of the sample may lie within a quoted cell.
        malformed = sample.length() < SAMPLE ? 1 : 0;
      }
      long narrow = rows.stream().filter(row -> row.all().size() == 1).count();
      return new Trial(delimiter, rows, narrow + malformed);
    }

    Dialect dialect() {
      List<Cells> first = rows.stream().filter(Cells::isWide).limit(2).toList();
      return new Dialect(delimiter, first.size() == 2 && first.stream().allMatch(Trial::isPadded));
    }

    /** Later cells prove nothing, because a quote after a space does not protect a delimiter. */
    private static boolean isPadded(Cells row) {
      return row.get(1).startsWith(" ");
    }
  }

  /**
   * Chooses the delimiter that yields the header, or else the one that fits the most rows.
   *
   * @throws BadInputException if two delimiters fit equally well
   */
  static Dialect of(String sample, String delimiters, List<String> headerNames) throws IOException {
    List<Trial> trials = new ArrayList<>();
    for (char delimiter : delimiters.toCharArray()) {
      Trial trial = Trial.of(sample, delimiter);
      if (trial.rows.stream().anyMatch(row -> row.isWide() && row.hasAll(headerNames))) {
        return trial.dialect();
      } else if (trial.rows.stream().anyMatch(row -> row.all().size() > 1)) {
        trials.add(trial);
      }
    }
    trials.sort(Comparator.comparingLong(Trial::misfits));
    if (trials.size() > 1 && trials.get(0).misfits == trials.get(1).misfits) {
      throw new BadInputException(
          trials.getFirst().rows.getFirst().line(),
          "it is unclear what separates the cells. Give "
              + trials.stream()
                  .map(trial -> trial.delimiter == '\t' ? "tab" : "'" + trial.delimiter + "'")
                  .collect(Collectors.joining(" or --delimiter ", "--delimiter ", "")));
    }
    return trials.isEmpty()
        ? new Dialect(delimiters.charAt(0), false)
        : trials.getFirst().dialect();
  }
}
