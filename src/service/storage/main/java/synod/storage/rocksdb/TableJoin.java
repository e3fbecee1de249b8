package synod.storage.rocksdb;

import java.util.List;
import java.util.Optional;
import java.util.function.ToLongBiFunction;
import java.util.function.ToLongFunction;

/**
 * Neighboring tables of one level that are to be rewritten as a single table.
 *
 * <p>RocksDB merges only tables whose keys overlap. Values are stored by revision, so a new table
 * overlaps no older one, and every flush would leave a file forever. Joins keep the number of
 * tables within {@link #maxTables}.
 *
 * <p>The best join is the one whose largest table grows by the highest factor. Of the sizes 900,
 * 30, 1, 1, 1, it takes the last three. Tables are therefore joined with others of a similar size,
 * and a value reaches a large table after a few rewrites.
 *
 * @param bytes the total size of the tables
 * @param growth the total size divided by the size of the largest table
 */
record TableJoin<T>(int level, List<T> tables, long bytes, double growth) {
  /** The number of tables that a column family may have, however small it is. */
  static final int SPARE_TABLES = 32;

  /** Maximum size of a join, which bounds its duration and the disk space that it needs. */
  static final long MAX_BYTES = DatabaseOptions.MERGE_BYTES;

  /** Maximum number of tables in a join. RocksDB holds its lock while it looks them up. */
  static final int MAX_TABLES = 2048;

  /**
   * The growth at which the search ends. Among thousands of tiny tables, a better join would gain
   * little, and RocksDB finds the first tables of a level much faster than the last ones.
   */
  private static final int AMPLE_GROWTH = 64;

  /** The number of tables that a column family of this size on disk may have. */
  static long maxTables(long bytes) {
    return SPARE_TABLES + bytes / DatabaseOptions.FILE_BYTES;
  }

  /**
   * Chooses the best join. Its result overlaps at most {@link #MAX_BYTES} of lower tables, so that
   * a later merge of the result stays small too.
   *
   * @param levels the tables of each level, in the order of their keys. Level 0 is ignored, because
   *     RocksDB limits the number of its tables.
   * @param overlap the size of the lower tables that lie below the keys from one table to another
   */
  static <T> Optional<TableJoin<T>> best(
      List<List<T>> levels, ToLongFunction<T> size, ToLongBiFunction<T, T> overlap) {
    TableJoin<T> best = null;
    for (int level = 1; level < levels.size(); level++) {
      List<T> tables = levels.get(level);
      long[] sizes = tables.stream().mapToLong(size).toArray();
      for (int first = 0; first < sizes.length; first++) {
        long bytes = sizes[first];
        long largest = bytes;
        int end = Math.min(sizes.length, first + MAX_TABLES);
        for (int last = first + 1; last < end && bytes + sizes[last] <= MAX_BYTES; last++) {
          if (overlap.applyAsLong(tables.get(first), tables.get(last)) > MAX_BYTES) {
            break;
          }
          bytes += sizes[last];
          largest = Math.max(largest, sizes[last]);
          double growth = (double) bytes / largest;
          if (best == null || growth > best.growth) {
            best = new TableJoin<>(level, tables.subList(first, last + 1), bytes, growth);
          }
        }
        if (best != null && best.growth >= AMPLE_GROWTH) {
          return Optional.of(best);
        }
      }
    }
    return Optional.ofNullable(best);
  }
}
