package synod.cli.transfer.format;

import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import synod.platform.text.ByteOrderMark;

/**
 * One row of a table. Columns are counted from 0.
 *
 * @param line the line on which the row begins
 * @param quoted the columns whose cells were in quotes; must not be modified
 */
public record Cells(long line, List<String> all, BitSet quoted) {
  /** Returns whether a cell has a column's name, as a person would compare them. */
  static boolean isNamed(String cell, String name) {
    return plain(Excerpt.start(cell)).equalsIgnoreCase(plain(Excerpt.start(name)));
  }

  private static String plain(String name) {
    return Apostrophes.unmarked(ByteOrderMark.strip(name).replace('\u00A0', ' ').strip());
  }

  /** Returns a cell, which is empty if the row is shorter. */
  String get(int column) {
    return column < all.size() ? all.get(column) : "";
  }

  boolean isQuoted(int column) {
    return quoted.get(column);
  }

  /** Whether the line begins with {@code #}, perhaps after blanks. */
  boolean mayBeComment() {
    return !isQuoted(0) && get(0).stripLeading().startsWith("#");
  }

  /** Returns a row that has only the beginning of each cell, and so takes little heap. */
  Cells shortened() {
    return new Cells(line, all.stream().map(Excerpt::start).toList(), quoted);
  }

  /** Whether the row has nothing but delimiters, or is a line of blanks. */
  boolean isEmpty() {
    return all.size() == 1 ? get(0).isBlank() : all.stream().allMatch(String::isEmpty);
  }

  /** Returns the columns that have text. */
  List<Integer> filled() {
    return IntStream.range(0, all.size()).filter(at -> !get(at).isBlank()).boxed().toList();
  }

  /** Whether the row can be a header or have a key and a value, unlike a title. */
  boolean isWide() {
    return filled().size() >= 2;
  }

  List<Integer> columnsNamed(String name) {
    return filled().stream().filter(at -> isNamed(get(at), name)).toList();
  }

  boolean hasAll(List<String> names) {
    return names.stream().noneMatch(name -> columnsNamed(name).isEmpty());
  }

  /** Returns the cells for a message. */
  String shown() {
    return Excerpt.quoted(all);
  }
}
