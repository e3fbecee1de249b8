package synod.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TableJoinTest {
  /** The sizes of the tables in one level. */
  private final List<Long> tables = new ArrayList<>();

  private long bytes;
  private long rewrittenBytes;

  /** The first row is a year with a tiny flush every minute. */
  @ParameterizedTest
  @CsvSource({
    "525600, 1000, 1000, 4",
    "20000, 40000, 40000, 3",
    "3000, 1000, 4000000, 2",
    "1000, 4000000, 8000000, 1"
  })
  void aValueIsRewrittenOnlyAFewTimes(
      int flushes, double smallest, double largest, double rewrites) {
    Random random = new Random(1);
    for (int i = 0; i < flushes; i++) {
      add(1, (long) (smallest * Math.pow(largest / smallest, random.nextDouble())));
    }
    assertThat((double) rewrittenBytes / bytes).isLessThan(rewrites);
  }

  @Test
  void aBacklogOfTinyTablesIsRewrittenAboutOnce() {
    add(20_000, 1_000);

    assertThat(rewrittenBytes).isLessThanOrEqualTo(bytes);
  }

  @Test
  void fullTablesAreLeftAlone() {
    add(1_000, DatabaseOptions.FILE_BYTES);

    assertThat(rewrittenBytes).isZero();
  }

  @Test
  void tablesAboveManyOtherTablesAreNotJoined() {
    // Each number stands for a tiny table, and is the size of the lower tables before it.
    List<Long> level = List.of(0L, TableJoin.MAX_BYTES + 1, TableJoin.MAX_BYTES + 2);

    assertThat(TableJoin.best(List.of(List.of(), level), any -> 1, (first, last) -> last - first))
        .map(TableJoin::tables)
        .contains(level.subList(1, 3));
  }

  private void add(int count, long size) {
    tables.addAll(Collections.nCopies(count, size));
    bytes += count * size;
    while (tables.size() > TableJoin.maxTables(bytes)) {
      TableJoin<Long> join =
          TableJoin.best(List.of(List.of(), tables), Long::longValue, (first, last) -> 0)
              .orElseThrow();
      assertThat(join.bytes()).isLessThanOrEqualTo(TableJoin.MAX_BYTES);
      assertThat(join.tables().size()).isBetween(2, TableJoin.MAX_TABLES);
      // The join's list is a view of the level.
      join.tables().clear();
      join.tables().add(join.bytes());
      rewrittenBytes += join.bytes();
    }
  }
}
