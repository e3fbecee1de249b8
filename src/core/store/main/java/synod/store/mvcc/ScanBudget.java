package synod.store.mvcc;

/**
 * Limits the work that transaction comparisons spend on scanning keys. One budget covers a log
 * entry or a read-only transaction. Each comparison also has a small allowance of its own, so a
 * cheap comparison succeeds even after other transactions have exhausted the budget.
 *
 * <p>Invariant: costs depend only on the keys and values, never on the shape of the index or on
 * time. All replicas therefore refuse the same transactions.
 */
public final class ScanBudget {
  /** The budget in units. Examining a key's metadata costs one unit. */
  static final long UNITS = 1 << 23;

  /**
   * The number of units that each comparison may spend outside the shared budget, in addition to
   * the cost of reading its operand.
   */
  private static final long OWN_UNITS = 256;

  private static final int UNITS_PER_READ = 32;
  private static final int BYTES_PER_UNIT = 32;

  private long shared = UNITS;
  private long own;

  /** The cost of reading a value from the disk. */
  static long ofValue(int bytes) {
    return UNITS_PER_READ + bytes / BYTES_PER_UNIT;
  }

  void beginComparison(int operandBytes) {
    own = OWN_UNITS + ofValue(operandBytes);
  }

  /**
   * Charges units to the current comparison. Returns false if the remaining budget is insufficient.
   */
  boolean spend(long units) {
    if (units > own + shared) {
      return false;
    }
    shared -= Math.max(0, units - own);
    own = Math.max(0, own - units);
    return true;
  }
}
