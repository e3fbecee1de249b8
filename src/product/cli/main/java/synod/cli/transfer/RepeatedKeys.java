package synod.cli.transfer;

import java.util.Arrays;
import java.util.BitSet;
import java.util.zip.CRC32C;
import synod.cli.transfer.format.BadInputException;
import synod.cli.transfer.format.Excerpt;
import synod.cli.transfer.format.Row;

/**
 * Finds the keys that appear more than once, with 12 bytes of heap for each row. A hash table holds
 * part of each key's hash and the row's place in the spool, where keys are compared exactly.
 */
final class RepeatedKeys {
  /** More rows are divided by their hashes into rounds, so the table stays below 50 MB. */
  static final int ROWS_PER_ROUND = 4_000_000;

  private static final int POSITION_BITS = 40;
  private static final long POSITION_MASK = (1L << POSITION_BITS) - 1;

  private final Spool rows;
  private final BitSet repeated = new BitSet();

  /** Open addressing. An entry has the hash above the position plus one, or is 0 if it is free. */
  private final long[] table;

  private RepeatedKeys(Spool rows, int rowsPerRound) {
    this.rows = rows;
    table = new long[Math.min(rows.size(), rowsPerRound) / 2 * 3 + 64];
  }

  /**
   * Returns the indexes of the rows that equal an earlier row.
   *
   * @throws BadInputException if a key has two values
   */
  static BitSet find(Spool rows, int rowsPerRound) {
    RepeatedKeys search = new RepeatedKeys(rows, rowsPerRound);
    int rounds = Math.ceilDiv(rows.size(), rowsPerRound);
    for (int round = 0; round < rounds; round++) {
      Arrays.fill(search.table, 0);
      Spool.Cursor cursor = rows.iterator();
      for (int index = 0; cursor.hasNext(); index++) {
        long position = cursor.position();
        Row row = cursor.next();
        long hash = hash(row.key());
        if ((hash >>> POSITION_BITS) % rounds == round && !search.add(row, hash, position)) {
          search.repeated.set(index);
        }
      }
    }
    return search.repeated;
  }

  /** The multiplication spreads the checksums of similar keys over all bits. */
  private static long hash(byte[] key) {
    CRC32C checksum = new CRC32C();
    checksum.update(key);
    return checksum.getValue() * 0x9E3779B97F4A7C15L;
  }

  /** Returns false if the row is in the table already. */
  private boolean add(Row row, long hash, long position) {
    int slot = (int) ((hash & POSITION_MASK) % table.length);
    for (; table[slot] != 0; slot = (slot + 1) % table.length) {
      if ((table[slot] ^ hash) >>> POSITION_BITS == 0) {
        Row earlier = rows.at((table[slot] & POSITION_MASK) - 1);
        if (Arrays.equals(earlier.key(), row.key())) {
          requireSameValue(earlier, row);
          return false;
        }
      }
    }
    table[slot] = (hash & ~POSITION_MASK) | (position + 1);
    return true;
  }

  private static void requireSameValue(Row earlier, Row row) {
    if (!Arrays.equals(earlier.value(), row.value())) {
      throw new BadInputException(
          row.line(),
          "the key %s has another value in line %d. Remove one of the two"
              .formatted(Excerpt.quoted(row.key()), earlier.line()));
    }
  }
}
