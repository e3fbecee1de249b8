package synod.cli.io;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Formats text in aligned columns. Cells continue on further lines, so that a table fits. */
public final class Table {
  /** The maximum length of a line. A narrower terminal lowers it. */
  public static final int WIDTH = 120;

  private static final String GAP = "  ";
  private static final String AFTER_WORD = "(?<=[ ,])";

  /** Narrower columns are not wrapped, so a table with very many columns may be too wide. */
  private static final int MIN_WRAPPED = 16;

  private Table() {}

  /** Renders rows of equal length as left-aligned columns, without a trailing line break. */
  public static String render(List<List<String>> lines) {
    return renderNumbers(lines, Integer.MAX_VALUE);
  }

  /**
   * Like {@link #render(List)}, but right-aligns numeric columns, and never wraps them.
   *
   * @param from the zero-based index of the first numeric column; all later columns are numeric too
   */
  public static String renderNumbers(List<List<String>> lines, int from) {
    int[] widths = new int[lines.get(0).size()];
    int[] longestWords = new int[widths.length];
    for (List<String> line : lines) {
      for (int i = 0; i < widths.length; i++) {
        widths[i] = Math.max(widths[i], line.get(i).length());
        for (String word : line.get(i).split(AFTER_WORD, -1)) {
          longestWords[i] = Math.max(longestWords[i], word.length());
        }
      }
    }
    // Words are broken only if wrapping between them is not enough, and never for a terminal's
    // sake.
    narrow(widths, longestWords, from, Math.min(WIDTH, WordWrap.columns()));
    narrow(widths, new int[widths.length], from, WIDTH);
    return lines.stream()
        .flatMap(line -> render(line, widths, from))
        .collect(Collectors.joining(System.lineSeparator()));
  }

  /** Narrows the widest text columns, down to their limits, until the table fits. */
  private static void narrow(int[] widths, int[] limits, int numbersFrom, int total) {
    int excess = IntStream.of(widths).sum() + GAP.length() * (widths.length - 1) - total;
    for (; excess > 0; excess--) {
      Optional<Integer> widest =
          IntStream.range(0, Math.min(widths.length, numbersFrom))
              .filter(i -> widths[i] > Math.max(limits[i], MIN_WRAPPED))
              .boxed()
              .max(Comparator.comparingInt(i -> widths[i]));
      if (widest.isEmpty()) {
        return;
      }
      widths[widest.get()]--;
    }
  }

  private static Stream<String> render(List<String> row, int[] widths, int numbersFrom) {
    List<String> rest = new ArrayList<>(row);
    Stream.Builder<String> lines = Stream.builder();
    do {
      StringBuilder text = new StringBuilder();
      for (int i = 0; i < widths.length; i++) {
        String part = rest.get(i).substring(0, endOfPart(rest.get(i), widths[i]));
        rest.set(i, rest.get(i).substring(part.length()));
        String space = " ".repeat(widths[i] - part.length());
        text.append(i < numbersFrom ? part + space : space + part).append(GAP);
      }
      lines.add(text.toString().stripTrailing());
    } while (!rest.stream().allMatch(String::isEmpty));
    return lines.build();
  }

  private static int endOfPart(String text, int width) {
    if (text.length() <= width) {
      return text.length();
    }
    int afterWord =
        1 + Math.max(text.lastIndexOf(' ', width - 1), text.lastIndexOf(',', width - 1));
    if (afterWord > 0) {
      return afterWord;
    }
    return Character.isLowSurrogate(text.charAt(width)) ? width - 1 : width;
  }
}
