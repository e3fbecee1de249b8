package synod.storage.rocksdb;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.rocksdb.SstFileMetaData;

/**
 * A table, and its place above the next level that has tables.
 *
 * @param from the size of that level's tables that begin before this table's first key
 * @param to the size of that level's tables that begin before this table's last key
 */
record TableSpan(SstFileMetaData table, long from, long to) {
  /** The size of the lower tables between this table's first key and the given table's last key. */
  long bytesBelowUpTo(TableSpan last) {
    return last.to - from;
  }

  /** Converts the result of {@link DatabaseHandle#tables}. */
  static List<List<TableSpan>> of(List<List<SstFileMetaData>> levels) {
    List<List<TableSpan>> spans = new ArrayList<>();
    NavigableMap<byte[], Long> below = offsets(List.of());
    for (int level = levels.size() - 1; level >= 0; level--) {
      List<TableSpan> tables = new ArrayList<>();
      for (SstFileMetaData table : levels.get(level)) {
        long from = below.floorEntry(table.smallestKey()).getValue();
        tables.add(new TableSpan(table, from, below.floorEntry(table.largestKey()).getValue()));
      }
      spans.add(0, tables);
      below = tables.isEmpty() ? below : offsets(levels.get(level));
    }
    return spans;
  }

  /** Maps the first key of each table to the level's size up to the end of that table. */
  private static NavigableMap<byte[], Long> offsets(List<SstFileMetaData> level) {
    NavigableMap<byte[], Long> offsets = new TreeMap<>(Arrays::compareUnsigned);
    long bytes = 0;
    offsets.put(new byte[0], bytes);
    for (SstFileMetaData table : level) {
      bytes += table.size();
      offsets.put(table.smallestKey(), bytes);
    }
    return offsets;
  }
}
