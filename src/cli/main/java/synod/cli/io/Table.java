package synod.cli.io;

import java.util.List;
import java.util.stream.Collectors;

/** Formats text in aligned columns. */
public final class Table {
  private static final String GAP = "  ";

  private Table() {}

  /** Renders rows of equal length as left-aligned columns, without a trailing line break. */
  public static String render(List<List<String>> lines) {
    return renderNumbers(lines, Integer.MAX_VALUE);
  }

  /**
   * Like {@link #render(List)}, but right-aligns numeric columns.
   *
   * @param from the zero-based index of the first numeric column; all later columns are numeric too
   */
  public static String renderNumbers(List<List<String>> lines, int from) {
    int[] widths = new int[lines.get(0).size()];
    for (List<String> line : lines) {
      for (int i = 0; i < widths.length; i++) {
        widths[i] = Math.max(widths[i], line.get(i).length());
      }
    }
    return lines.stream()
        .map(line -> render(line, widths, from))
        .collect(Collectors.joining(System.lineSeparator()));
  }

  private static String render(List<String> line, int[] widths, int numbersFrom) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < widths.length; i++) {
      String space = " ".repeat(widths[i] - line.get(i).length());
      text.append(i < numbersFrom ? line.get(i) + space : space + line.get(i)).append(GAP);
    }
    return text.toString().stripTrailing();
  }
}
