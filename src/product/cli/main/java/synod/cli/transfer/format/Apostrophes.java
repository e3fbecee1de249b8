package synod.cli.transfer.format;

import java.util.regex.Pattern;

/**
 * Keeps a spreadsheet from running a cell such as {@code =1+1}, by writing {@code '=1+1}. The name
 * of such a column gets an apostrophe too, as in {@code 'value}. Only there is a leading apostrophe
 * removed again, so the cells of all other files are stored exactly as saved.
 */
final class Apostrophes {
  private static final String MARK = "'";

  /** Some spreadsheets also take the full-width signs. A negative number is no formula. */
  private static final Pattern FORMULA =
      Pattern.compile("(?!-\\d++(\\.\\d++)?\\z)([\\t\\r\\n]|\\s*+[-=+@\uFF0D\uFF1D\uFF0B\uFF20])");

  private Apostrophes() {}

  static boolean isFormula(String cell) {
    return !cell.isEmpty()
        && !Character.isLetterOrDigit(cell.charAt(0))
        && FORMULA.matcher(cell).lookingAt();
  }

  static String marked(String columnName) {
    return MARK + columnName;
  }

  /** Whether a cell of the header is the marked form of a name. */
  static boolean marks(String cell, String columnName) {
    return cell.strip().equalsIgnoreCase(marked(columnName));
  }

  /** Returns a cell of a marked column. */
  static String add(String cell) {
    return isFormula(cell) || cell.startsWith(MARK) ? MARK + cell : cell;
  }

  /** Reverses {@link #add}. */
  static String remove(String cell) {
    return cell.startsWith(MARK) ? cell.substring(1) : cell;
  }
}
